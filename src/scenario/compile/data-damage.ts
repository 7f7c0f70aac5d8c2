/** Resolves the stores that failures of the kind `dataDamage` name, and refuses those whose restore is not simulated. */

import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { type ApplicationModel, canBeRestored, hasOneCopy } from "../../cluster/applications/rules/model.ts";
import { storeOf, storeRulesOf } from "../../cluster/applications/rules/places.ts";
import { restoresAllMembers } from "../../cluster/applications/rules/procedures.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { titlesWithShardMasters } from "../applications/registry.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { fullReference } from "../scalars.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place } from "../shape.ts";
import type { ScopeContext } from "./failures.ts";

/** Returns the full names that the scopes `data` of the scenario's failures have. */
export function damagedStores({ failures = [] }: Pick<ScenarioSpec, "failures">): string[] {
  return failures
    .flatMap(({ scope }) => scope.all ?? [scope])
    .flatMap(({ data }) => (data === undefined ? [] : fullReference(data)));
}

/** Whether the scenario damages the store's data. */
export function isDamagedIn(spec: Pick<ScenarioSpec, "failures">, store: ApplicationModel): boolean {
  return damagedStores(spec).some((of) => storeOf(of, [store]) !== undefined);
}

/** Whether all failures are damage, so that what is assumed about copying after other failures does not apply. */
export function hasOnlyDamage({ failures = [] }: Pick<ScenarioSpec, "failures">): boolean {
  return failures.length > 0 && failures.every(({ kind }) => hasTrait(kind, "damagesData"));
}

/** Says so if the other members need not copy the restored data. `at` is the place of the step. */
export function noteCopyAfterDamage(store: ApplicationModel, at: Place, problems: Problems): void {
  if (hasOneCopy(store) || !canBeRestored(store.recovery) || !restoresAllMembers(store)) return;
  const reason = store.isPlaced && !store.sharedVolume ? ", because it has no size in spec.data" : "";
  const text = `the restore of damaged data includes all members of ${qualifiedName(store.name)}${reason}`;
  addAssumption(at, [], text, problems, KEY);
}

/** Returns the name that the store has in the results, or reports why its data cannot be damaged. */
export function resolveDamagedStore(
  value: string,
  { applications = [], placedStores = [], data = [], loaded }: ScopeContext,
  at: Place,
  problems: Problems,
): string | undefined {
  const refuse = (expected: string): undefined => {
    addProblem(at, [], { message: `expected ${expected}`, value }, problems);
  };
  if (value === "etcd")
    return refuse("the store of an application; for etcd, use an actor with the steps backup and restore");
  const of = fullReference(value);
  const stores = storeRulesOf({ applications, placedStores });
  const store = storeOf(of, stores);
  const isSameStore = (other: string): boolean =>
    other === of || (store !== undefined && storeOf(other, stores) === store);
  if (data.some((item) => isSameStore(item.of)))
    return refuse(
      "a store without copies in spec.data, because only an application has backups; remove copies, and give it a rule in spec.applications",
    );
  if (store === undefined) {
    if (loaded.objects.some((object) => subjectOf(object) === of))
      return refuse("a workload with a serving rule; give this one a profile in spec.applications.rules");
    const known = stores.map(({ name }) => name);
    if (loaded.complete) addUnknown(at, [], { what: "a store", value, known }, problems);
    return undefined;
  }
  if (store.shards !== undefined)
    return refuse(
      `an application without shards, because no step restores those of ${titlesWithShardMasters()}`,
    );
  if (store.isCache && !canBeRestored(store.recovery))
    return refuse(
      "a store that is not a cache, or a cache with a backup, because any other cache is emptied rather than restored",
    );
  return store.name;
}
