/** What the screen and the dossier say about a generated study: Web calls api, whose only replica calls an asynchronous database. */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openLayoutsExperiment } from "../../src/app/experiments/layouts.ts";
import { runReport } from "../../src/app/experiments/scenario.ts";
import { openScenarioExperiment } from "../../src/app/experiments/scenario-experiment.ts";
import { layoutsOnPage, pageText } from "../../src/app/web/page/page-advice.ts";
import { present } from "../../src/base/assert.ts";
import { displayed, withDisplayNames } from "../../src/base/display-names.ts";
import { evaluateInMemory } from "../../src/experiments/execution/in-memory.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { layoutsReport } from "../../src/report/data/layouts.ts";
import type { RunReport } from "../../src/report/data/run.ts";
import { sourcedInputsOf } from "../../src/report/print/inputs.ts";
import { printedLayouts } from "../../src/report/print/layouts.ts";
import { compile } from "../../src/scenario/compile/compile.ts";
import { parseScenario } from "../../src/scenario/scenario.ts";
import { Workspace } from "../app/cli/harness.ts";
import { studyOf, tableWith } from "../scenario/init/generated-study.ts";

const TABLE = `name,replicas,cpu,memory,calls,profile,Local RTO
Web,3,500m,1Gi,api,stateless,10m
api,1,500m,1Gi,db,stateless,
db,3,1,2Gi,,patroni,
`;

const ONE_NODE = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: one-node }
spec:
  extends: scenario.yaml
  horizon: 6m
  objectives: []
  failures: [{ $patch: replace }, { kind: power, scope: { node: north-nodes-0 }, at: 5m }]
`;

const workspace = new Workspace();
afterAll(() => workspace.remove());
const study = studyOf("Frankfurt=North,South,West", TABLE);
for (const { path, text } of [...study.inputs, ...study.files])
  workspace.write(path, text.replace("mode: sync, lag", "mode: async, lag"));

function open(file: string) {
  return openScenarioExperiment(join(workspace.folder, file), {}, "first");
}

async function reportOf(file: string): Promise<RunReport> {
  return runReport((await evaluateInMemory(await open(file), { workers: 0 })).details);
}

describe("a generated study", { timeout: 300_000 }, () => {
  let report: RunReport;
  beforeAll(async () => {
    report = await reportOf("scenario.yaml");
  }, 300_000);

  it("has the worst of all nodes under Node lost, also for api, which has no objective", () => {
    // The only replica of api is evicted after 50s and 5m. The primary of db loses the writes of its lag.
    expect(["web", "api", "db"].map((name) => cellOf(name, "Node lost").text)).toEqual([
      expect.stringMatching(/^(?:5m 5\d|6m [01]\d)s$/),
      expect.stringMatching(/^(?:5m 5\d|6m [01]\d)s$/),
      "2s",
    ]);
    expect([report.serviceTable?.limit, report.printed.untried.nodes]).toEqual([undefined, []]);
  });

  it("says so if it has lost only one of the nodes, because no objective names the others", async () => {
    workspace.write("one-node.yaml", ONE_NODE);
    expect((await reportOf("one-node.yaml")).serviceTable?.limit).toContain("1 of the 6");
  });

  it("calls no objective met that has no Service, and says that api has none", () => {
    const others = present(report.printed.objectives.at(-1), "the study has objectives");
    expect(others).toMatchObject({ label: expect.stringContaining("RTO of the others"), status: "none" });
    expect(others.result).not.toMatch(/met/);
    expect(others.value).toMatch(/^no objective .* api/);
    expect(JSON.stringify(report.printed)).not.toContain("not affected");
  });

  it("names the placeholders behind the lost writes, beside the verdict", () => {
    const { deciding } = report.printed.placeholders;
    expect(deciding).toEqual([expect.stringMatching(/RPO.* 0s/), expect.stringMatching(/lag.* 2s/)]);
    expect(report.brief?.caveats[0]).toContain(deciding.join("; "));
  });

  it("shows its failures and services by the typed names", async () => {
    const names = { ...report.displayNames, ...(await open("scenario.yaml")).head.displayNames };
    const texts = [...(report.recovery?.failures ?? []).map(({ failure }) => failure), "default/api"];
    const shown = withDisplayNames(names, () => texts.map(displayed));
    expect(shown).toEqual(expect.arrayContaining(["centre North lost", "link North–West down", "api"]));
    expect(shown.join()).not.toMatch(/north|south|west|web|-lost|default/);
  });

  it("has only the covered failures in a comparison of layouts, and its own values in its row", async () => {
    const paths = ["scenario.yaml", "etcd-2-2-1.yaml"].map((file) => join(workspace.folder, file));
    const experiment = await openLayoutsExperiment(paths, {
      eachFailure: true,
      replications: 1,
      challenge: false,
    });
    const { details, verdicts } = await evaluateInMemory(experiment, { workers: 0 });
    const { rows } = printedLayouts(details);
    // No layout survives the loss of the only site, for which there is no objective.
    expect(JSON.stringify(rows)).not.toMatch(/until repair|no copy|Site lost/);
    expect(Object.keys(rows[0]?.cells ?? {})).toEqual(
      expect.arrayContaining(Object.keys(report.printed.layoutCells)),
    );
    expect(report.printed.layoutCells["Centre lost"]?.split("\n")[0]).toBe(cellOf("web", "Centre lost").text);

    const { displayNames, matrix, comparison } = layoutsOnPage(layoutsReport(details, verdicts), true);
    const shown = withDisplayNames(displayNames, () => matrix.columns.map(displayed));
    expect(shown).toContain("node North/nodes-0 lost");
    expect(JSON.stringify(comparison)).not.toMatch(/REPLACE|\.yaml:\d/);
  });

  it("says that ransomware destroys the backup only because of placeholders", async () => {
    const { verdict, printed } = await reportOf("damaged-data.yaml");
    expect(verdict.status).toBe("fail");
    expect(printed.placeholders.deciding.toSorted()).toEqual([
      expect.stringContaining("not protected"),
      expect.stringContaining("destroys"),
    ]);
    expect(printed.inputs).toContainEqual([
      expect.stringContaining("destroys"),
      "ransomware: yes",
      "placeholder",
    ]);
  });

  it("names the objectives of damaged data once the backup is protected", async () => {
    const text = workspace.read("damaged-data.yaml").replace("protected: false", "protected: true");
    workspace.write("protected.yaml", text.replace("horizon: 1d", "horizon: 80m"));
    const { printed, brief } = await reportOf("protected.yaml");
    const { deciding } = printed.placeholders;
    expect(brief?.inputs[0]).toMatchObject({ place: "actors", source: "placeholder" });
    expect(deciding.join("; ")).toMatch(/RTO.* 6h.*RPO.* 2h.*30m to restore/);
    expect(deciding.join("; ")).not.toContain("ransomware");
  });

  function cellOf(name: string, column: string) {
    const { rows, columns } = present(report.serviceTable ?? undefined, "the study has a table");
    const cell = rows.find((row) => row.name === name)?.cells[columns.indexOf(column)];
    return present(cell ?? undefined, "the table has the cell");
  }
});

it.each(["patroni", "mongodb", "redis-sentinel"])(
  "calls no input stated that nobody typed, in any scenario of a study with %s",
  (profile) => {
    const { inputs, files } = studyOf("city=a,b remote=far", tableWith(profile));
    const from = withTexts(NO_FILES, "", [...inputs, ...files]);
    const stated = ["scenario", "way-back", "slow-centre", "damaged-data"]
      .flatMap((name) => files.filter(({ path }) => path === `${name}.yaml`))
      .flatMap(({ path }) => {
        const parsed = present(parseScenario(path, from).scenario, "the scenario is valid");
        const { model } = present(compile(parsed, from).compiled, "the scenario compiles");
        return sourcedInputsOf({ parsed, from, read: new Set() }, model).rows.filter(
          (row) => row[2] === "stated",
        );
      });
    expect(stated).toEqual([]);
  },
);

describe("the printed inputs of a generated study", () => {
  function opened(table: string, edit = (text: string) => text) {
    const { inputs, files } = studyOf("city=a,b remote=far", table);
    const edited = [...inputs, ...files].map(({ path, text }) => ({ path, text: edit(text) }));
    const from = withTexts(NO_FILES, "", edited);
    const parsed = present(parseScenario("scenario.yaml", from).scenario, "the scenario is valid");
    const { model, assumptions } = present(compile(parsed, from).compiled, "the scenario compiles");
    return { assumptions, rows: sourcedInputsOf({ parsed, from, read: new Set() }, model).rows };
  }

  it("name the field for the size of a write only off the page", () => {
    const texts = opened(TABLE)
      .assumptions?.map(({ text }) => text)
      .join();
    expect(texts).toContain("writeSize");
    expect(pageText(String(texts), true)).not.toContain("writeSize");
  });

  it("call a timeout stated that the user has added", () => {
    const { rows } = opened(TABLE, (text) => text.replace("service: default/web, from", "timeout: 7s, $&"));
    expect(rows).toContainEqual([expect.any(String), "web: 7s", "stated"]);
  });

  it("have no failover for a store with one member", () => {
    const labels = (table: string) => opened(table).rows.map(([label]) => label);
    expect(labels(TABLE)).toContain("Time to fail over");
    expect(labels(TABLE.replace("db,3", "db,1"))).not.toContain("Time to fail over");
  });

  it("do not deny the backups that only the scenario of damaged data has", () => {
    expect(opened(TABLE).rows.find(([label]) => label.includes("backups"))?.[1]).toMatch(
      /db: none .* failures/,
    );
  });
});
