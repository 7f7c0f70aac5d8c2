import { describe, expect, it } from "vitest";
import { boundsAny } from "../../../src/base/objective-subjects.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { summaryRow } from "../../../src/experiments/statistics/summary.ts";
import { rpoBounds, unmeasuredRpos } from "../../../src/scenario/init/study/own-objectives.ts";
import { untestedColumns } from "../../../src/scenario/init/study/questions.ts";
import type { Store } from "../../../src/scenario/init/study/stores.ts";
import type { TableService } from "../../../src/scenario/init/table/table.ts";
import { partly } from "../../hand-made.ts";
import { studyOf, THREE_CENTRES } from "./generated-study.ts";

const TABLE = `name,replicas,cpu,memory,calls,RTO,RPO,Local RTO
网站 (web),2,100m,1Gi,orders,Gold,,
orders,2,100m,1Gi,orders-db,90m,,
reports,1,100m,1Gi,orders-db archive-db,,1d,30m
orders-db,3,100m,1Gi,,,,
archive-db,3,100m,1Gi,,,,
help,1,100m,1Gi,,,5m,
`;

describe("A study of a table with objectives", () => {
  const { spec, warnings, compiled, text, edited } = studyOf(THREE_CENTRES, TABLE);
  const short = (of = ""): string => of.replace(/.*\//, "");

  it("takes each row out of the general objective that it replaces, and gives an RPO to the stores", () => {
    expect(
      spec.objectives?.map(({ metric, of, except = [], atMost }) => [
        metric,
        short(of),
        except.map(short).join(),
        atMost,
      ]),
    ).toEqual([
      ["rto", "reports", "", "30m"],
      ["rto", "*", "reports", "4m"],
      ["rpo", "*", "", "0s"],
      ["rto", "orders", "", "1h30m"],
      ["rto", "*", "orders", "90m"],
      ["rpo", "orders-db", "", "1d"],
      ["rpo", "archive-db", "", "1d"],
      // orders has no RPO, so its database keeps the study's.
      ["rpo", "*", "archive-db", "45s"],
    ]);
  });

  it("sends users to a called row with an RTO", () =>
    expect(spec.workload?.traffic?.map(({ service }) => short(service)).sort()).toEqual([
      "help",
      "orders",
      "reports",
      "web",
    ]));

  it("says beside the verdict that an RPO has no store, and that a cell is no duration", () => {
    const untested = expect.stringMatching(/RPO of help .*not tested/);
    expect(warnings).toEqual([
      expect.stringContaining("Gold"),
      expect.stringContaining("orders as stateless"),
      untested,
      expect.stringMatching(/so orders must .*4m.*Local RTO/),
    ]);
    expect(compiled.assumptions).toContainEqual(
      expect.objectContaining({ text: expect.stringContaining("applies to web"), decidesResult: true }),
    );
    expect(compiled.assumptions).toContainEqual(
      expect.objectContaining({ text: untested, decidesResult: true }),
    );
  });

  it("has the guessed profiles as placeholders, and the display names", () => {
    const guessed = compiled.assumptions?.filter(
      ({ field, isPlaceholder }) => isPlaceholder && field?.endsWith("profile"),
    );
    expect(guessed).toHaveLength(2);
    expect(compiled.model.applications?.map(({ profile }) => profile)).toEqual(["patroni", "patroni"]);
    expect(compiled.model.displayNames).toEqual({ "service/default/web": "网站" });
  });

  it("refuses an unknown exception, and a display name that is no line of text or has no subject", () => {
    expect(() =>
      edited(text.replace("except: [deployment/default/reports]", "except: [deployment/default/x]")),
    ).toThrow("except[0]");
    expect(() => edited(text.replace('"网站"', '"a\\u001b"'))).toThrow("one line");
    expect(() => edited(text.replace("service/default/web:", "web:"))).toThrow("site/NAME");
  });

  it.each([
    ["abc", { rto: 1 }, "disaster"],
    ["ab", { localRpo: 0 }, "only a node"],
  ])("in the centres %s says what it cannot test of %j", (centres, objectives, word) =>
    expect(
      untestedColumns([{ name: "x", centres: [...centres] }], [partly<TableService>({ objectives })]),
    ).toEqual([expect.stringContaining(word)]),
  );
});

describe("The RPO of a stateless row", () => {
  const WITH_PRIMARY = partly<Store["application"]>({ serves: "primary", members: [] });
  const stores = [partly<Store>({ of: "statefulset/db", isCache: false, application: WITH_PRIMARY })];
  const callees = new Map([
    ["deployment/a", ["deployment/b"]],
    ["deployment/b", ["statefulset/db"]],
  ]);

  it.each([
    [0, 300, { atMostUs: 0, replaces: true, sources: ["a"] }],
    [300, 60, { atMostUs: 60, replaces: true, sources: ["b"] }],
    [300, undefined, { atMostUs: 300, replaces: true, sources: ["a"] }],
    [undefined, 300, { atMostUs: 300, replaces: false, sources: ["b"] }],
  ])("of %s passes through a row with %s", (a, b, bound) => {
    const table = Object.entries({ a, b }).map(([name, rpo]) =>
      partly<TableService>({ name, key: name, profile: "", objectives: rpo === undefined ? {} : { rpo } }),
    );
    expect(rpoBounds(table, "rpo", stores, callees)).toMatchObject([bound]);
    expect(unmeasuredRpos(table, stores, callees)).toEqual([]);
  });
});

it("prevents a PASS while a cell that may be a duration is unread", () => {
  const { compiled } = studyOf("city=a,b", "name,replicas,cpu,memory,RTO\nweb,2,1,1Gi,15 mionaid");
  expect(compiled.unmodelled).toMatchObject([
    { message: expect.stringMatching(/mionaid.*web.*spec.objectives/) },
  ]);
});

it("keeps a called row stateless if all rows have an RPO, and prevents a PASS until its kind is stated", () => {
  const { compiled, warnings } = studyOf(
    "city=a,b",
    "name,replicas,cpu,memory,calls,profile,RPO,Hersteltijd\nweb,2,1,1Gi,mail tax,,0,1h\nmail,2,1,1Gi,,,0,\ntax,2,1,1Gi,,Java,0,",
  );
  const unsettled = /RPO of mail is/;
  expect(compiled.model.applications ?? []).toEqual([]);
  expect(compiled.unmodelled).toMatchObject([{ message: expect.stringMatching(unsettled) }]);
  expect(warnings.filter((line) => unsettled.test(line))).toHaveLength(1);
  expect(compiled.assumptions).toContainEqual(
    expect.objectContaining({ text: expect.stringContaining("Hersteltijd"), decidesResult: true }),
  );
});

describe("An objective with exceptions", () => {
  const [WEB, SLOW] = ["deployment/shop/web", "deployment/shop/slow"];
  const summary = [WEB, SLOW].map((of) =>
    summaryRow(
      "default",
      { metric: "rto", of, unit: "s" },
      new Map([[0, { value: of === WEB ? 30 : 400, censored: false }]]),
    ),
  );
  const verdictsOf = (...except: string[]) =>
    evaluateObjectives([{ metric: "rto", of: "*", except, atMost: 60 }], ["default"], summary).map(
      ({ of, met }) => [of, met],
    );

  it("judges only the other subjects, and is met if none is left", () => {
    expect(verdictsOf()).toEqual([
      [WEB, true],
      [SLOW, false],
    ]);
    expect(verdictsOf(SLOW)).toEqual([[WEB, true]]);
    expect(verdictsOf(SLOW, WEB)).toEqual([["*", true]]);
  });

  it("bounds a Service while it bounds one of its workloads", () => {
    const objective = { of: "*", except: [SLOW] };
    expect(boundsAny(objective, ["service/shop/slow", "cluster", SLOW])).toBe(false);
    expect(boundsAny(objective, ["service/shop/both", SLOW, WEB])).toBe(true);
  });
});
