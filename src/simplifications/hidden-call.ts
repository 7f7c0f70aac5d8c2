import { nameText } from "../base/words.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { nameOf } from "../scenario/evidence/service-graph.ts";
import { suspectedCalls } from "../scenario/evidence/suspected-calls.ts";
import type { DoubtReading, Simplification } from "./shared/definition.ts";
import { type Dependency, fromDependencies } from "./shared/dependencies.ts";
import { REQUESTS } from "./shared/metrics.ts";
import { withCalls } from "./shared/reading-changes.ts";

export interface HiddenCall extends Dependency {
  /** Continues "unless". */
  readonly worse: string;
  /** The Service that the worse reading calls, as `namespace/name`. */
  readonly to: string;
}

export const SIMPLIFICATION: Simplification<HiddenCall> = {
  name: "hiddenCall",
  rank: 255,
  help: {
    description:
      "The Services that users call do not need a database, a broker or a back end to which no known call leads.",
    when: "Such a store or back end lost its pods.",
    details: [
      "A store that no request reaches is suspected of serving the entry Services of its namespace. If its namespace has only stores, or a name such as `platform` or `postgres`, those of other namespaces are suspected too, if they reach no database or have hidden settings. Settings are hidden if they come from a Secret or ConfigMap that the input lacks, or are encrypted. An entry Service with hidden settings and no database of that kind is also suspected of sharing the store of another.",
      "An entry Service with hidden settings that reaches neither a database nor a back end is suspected of calling the back ends of its namespace, or else those of a namespace without another front end. A back end is a Service whose name ends in `api`, `backend` or `graphql`.",
      "Caches and the stores of monitoring are left out, and so is a call that a NetworkPolicy forbids while it admits other workloads.",
      "A list in `workload.calls` ends the doubt. The list that `init` infers does so only once you have deleted the entries of `assumptions` with `field: workload.calls`.",
    ],
  },
  remedy: { field: "workload.calls", text: "add the call if requests need it" },
  metrics: REQUESTS,
  ...fromDependencies(hiddenCalls),
  doubt: {
    rank: 15,
    reading: "Every request needs the call.",
    assumed: "requests need only what they are known to call",
    statedIn: "workload.calls",
    worse: ({ evidence }) => evidence.flatMap(readingsOf),
  },
};

function hiddenCalls(input: CompiledInput): HiddenCall[] {
  return suspectedCalls(input).map(({ from, to, needed }) => {
    const [caller, callee, neededName] = [from, to, needed].map((object) => nameText(subjectOf(object)));
    const role = to === needed ? "although no setting shows that" : `which calls ${neededName}`;
    return {
      id: `${subjectOf(from)} ${subjectOf(to)}`,
      users: [subjectOf(from)],
      needs: { kind: "somePod", workloads: (input.graph.backends.get(needed) ?? []).map(subjectOf) },
      text: `${caller} does not need ${neededName}, which lost its pods`,
      worse: `${caller} needs ${callee}, ${role}`,
      to: nameOf(to),
    };
  });
}

function readingsOf({ id, users, worse, to }: HiddenCall): DoubtReading[] {
  return users.map((of) => ({ id, of, worse, isTriedAlways: true, fields: withCalls([{ from: of, to }]) }));
}
