/** Moves the findings and fixes of rendered objects to the values, overlays and bases that people edit. */
import type { Finding } from "../../base/check/result.ts";
import type { EditedFile } from "../../remedies/manifests/in-place.ts";
import type { Change } from "../../remedies/workloads/candidates.ts";
import type { MissedProduction } from "../../repository/discovery/missed-production.ts";
import { outcomesOf } from "../../repository/fixes/added-budgets.ts";
import { type Need, type Origin, type Place, together } from "../../repository/fixes/origins.ts";
import { type PlacedWrites, place, type Wish, writesOf } from "../../repository/fixes/placement.ts";
import type { SourceFiles } from "../../repository/fixes/source-files.ts";
import { trace } from "../../repository/fixes/trace.ts";
import { lineageOf, type Verify, verifier } from "../../repository/fixes/verify.ts";
import { RenderedObjects } from "../../repository/fixes/wishes.ts";
import { remembered } from "../../repository/render/repository-files.ts";
import type { RenderedRepository } from "../../repository/repository.ts";
import type { EditedTexts, Environment, Render } from "../../repository/types.ts";
import type { CheckOutput } from "../check.ts";
import { changesOf } from "./search.ts";

export interface FixedSources {
  /** For each environment's name. */
  readonly findings: ReadonlyMap<string, readonly Finding[]>;
  /** What `--fix` writes, and the same for a render. */
  readonly files: readonly EditedFile[];
  readonly texts: EditedTexts;
}

/** The output of the check for each environment's name. An environment that was not checked must not change. */
export type Checked = ReadonlyMap<string, Pick<CheckOutput, "fields" | "stages" | "without">>;

export async function fixAtSource(
  repository: RenderedRepository,
  checked: Checked,
  files: SourceFiles,
  unsafeFixes: boolean,
): Promise<FixedSources> {
  const releases = [...new Set(repository.environments.flatMap((one) => one.releases.flatMap(lineageOf)))];
  const owners = new Map(
    releases.flatMap((release) => release.documents.map((one) => [one, release] as const)),
  );
  const readersOf = remembered((file: string) => releases.filter((one) => one.files.has(file)).length);
  const planned = repository.environments.flatMap((environment) => {
    const output = checked.get(environment.name);
    return output === undefined ? [] : [planOf(environment, output, repository.render)];
  });
  const plans = await Promise.all(planned);
  const changes = plans.flatMap((plan) => plan.changes);
  const origins = await trace(
    [
      ...plans.flatMap(({ blamed }) => [...blamed.values()]),
      ...changes.flatMap(({ variants }) => variants.flatMap(({ needs }) => needs)),
    ],
    { files, render: repository.render, releaseOf: (document) => owners.get(document), readersOf },
  );
  const originOf = (need: Need): Origin | undefined =>
    repository.missedProduction.reduce(
      (origin, missed) => origin && restricted(origin, need, missed, files),
      origins.get(need),
    );
  const choices = changes.map(({ variants, ...wish }) =>
    variants.map(({ needs, ...variant }) => ({
      ...wish,
      ...variant,
      origin: together(needs.map(originOf)),
    })),
  );
  const { safe, all, writable } = await settle(choices, checked, files, verifier(repository));
  const places = new Map(
    all.accepted.flatMap(({ route, wishes }) => wishes.map(({ change }) => [change, route.places])),
  );
  const findings = plans.map(({ environment, stages, blamed }) => {
    const moved = (writable.get(environment.name) ?? []).map((finding) => {
      const need = blamed.get(finding.id);
      const solution = stages.find(({ solutions }) => solutions.has(finding.id))?.solutions.get(finding.id);
      const edited = (solution ? changesOf(solution) : []).flatMap((change) => places.get(change) ?? []);
      return relocated(finding, need, need && origins.get(need), edited);
    });
    return [environment.name, moved] as const;
  });
  const chosen = unsafeFixes ? all : safe;
  const edited = files.edit(writesOf(chosen.accepted));
  return { findings: new Map(findings), files: edited.files, texts: edited.texts };
}

/** Removes the routes that may edit something other than production, or change production without a check. */
function restricted(origin: Origin, need: Need, missed: MissedProduction, files: SourceFiles): Origin {
  const { values, defaults, releases } = missed;
  if (releases.some((one) => one === need.release)) {
    const obstacle = `This may not be production, because no source uses ${values}. List the sources or spec.production in seatrial.yaml.`;
    return { ...origin, routes: [], obstacle };
  }
  const routes = origin.routes.filter(({ writes }) =>
    writes.every(({ file }) => file !== files.canonical(defaults)),
  );
  if (routes.length > 0 || origin.routes.length === 0) return { ...origin, routes };
  const obstacle = `${values} may build on ${defaults}, but was not checked. List it with its chart in seatrial.yaml.`;
  return { ...origin, routes, obstacle };
}

/** Returns the field behind each finding, and the forms of each change. */
async function planOf(
  environment: Environment,
  { fields, stages }: Pick<CheckOutput, "fields" | "stages">,
  render: Render,
) {
  const objects = new RenderedObjects(environment, render);
  // A finding without a setting points to the name of its object.
  const blamed = [...fields].flatMap(([id, field]) =>
    (field && field.path[0] !== "metadata" ? objects.needOf(field) : []).map((need) => [id, need] as const),
  );
  const changes = stages.flatMap(({ applicability, fixed }, index) => {
    const planned = stages.slice(0, index + 1).flatMap((stage) => stage.fixed.changes);
    return fixed.changes.map(async (change) => ({
      environment,
      change,
      applicability,
      variants: await objects.variantsOf(change, planned),
    }));
  });
  return { environment, stages, blamed: new Map(blamed), changes: await Promise.all(changes) };
}

/** Places the changes, and simulates those that have a place. One that does not help by itself is taken back. */
async function settle(
  choices: readonly (readonly (Wish & { readonly applicability: "safe" | "unsafe" })[])[],
  checked: Checked,
  files: SourceFiles,
  verify: Verify,
) {
  const obstacles = new Map<Change, string>();
  for (;;) {
    const open = choices.filter((forms) => forms.every(({ change }) => !obstacles.has(change)));
    const placed = (applicability: string, earlier: PlacedWrites): Promise<PlacedWrites> =>
      place(
        open.filter(([wish]) => wish?.applicability === applicability),
        earlier,
        files,
        verify,
      );
    const safe = await placed("safe", { accepted: [], obstacles: new Map() });
    const all = await placed("unsafe", safe);
    for (const [{ change }, obstacle] of all.obstacles) obstacles.set(change, obstacle);
    const writable = new Map<string, readonly Finding[]>();
    const revised = new Map(outcomesOf(all.accepted).map(({ wish, simulated }) => [wish.change, simulated]));
    const count = obstacles.size;
    for (const [name, output] of checked) {
      const { findings, kept } = await output.without(obstacles, revised);
      writable.set(name, findings);
      for (const { change, environment } of open.flat())
        if (environment.name === name && !kept.has(change) && !obstacles.has(change))
          obstacles.set(change, "");
    }
    if (obstacles.size === count) return { safe, all, writable };
  }
}

function relocated(
  finding: Finding,
  need: Need | undefined,
  origin: Origin | undefined,
  places: readonly Place[],
): Finding {
  const { fix } = finding;
  const [first] = places;
  const template = need?.release?.source.kind === "chart" ? need.document.file : finding.template;
  return {
    ...finding,
    ...(template !== undefined && { template }),
    ...(origin?.value !== undefined && { value: origin.value }),
    ...origin?.place,
    ...(fix && first && { fix: { ...fix, file: first.file, line: first.line, places } }),
    ...(fix &&
      !first &&
      origin?.place && { fix: { ...fix, file: origin.place.file, line: origin.place.line } }),
  };
}
