import { nameText } from "../base/words.ts";
import { workloadsBehind } from "../cluster/model/request-rates.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { shortestChains } from "../scenario/evidence/call-chains.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { inferCalls, withEntries } from "../scenario/evidence/infer-calls.ts";
import { isEntryOf, statesAllCalls } from "../scenario/evidence/listed-calls.ts";
import type { DoubtReading, Simplification } from "./shared/definition.ts";
import { type Dependency, fromDependencies } from "./shared/dependencies.ts";
import { REQUESTS } from "./shared/metrics.ts";
import { withCalls } from "./shared/reading-changes.ts";

export interface UnlistedCall extends Dependency {
  /** It is absent if only the start of a pod needs the Service, which no scenario can express. */
  readonly reading?: {
    /** Continues "unless". */
    readonly worse: string;
    /** The Service as `namespace/name`, and the fraction of the requests that call it. */
    readonly call: { readonly to: string; readonly fraction?: number };
    /** Set if the calls form a cycle. It lists the workloads with users from which a shortest chain leads through this call. */
    readonly inChainsOf?: readonly string[];
  };
}

export const SIMPLIFICATION: Simplification<UnlistedCall> = {
  name: "unlistedCall",
  rank: 250,
  help: {
    description: "Without `workload.calls`, no request needs another Service.",
    when: "A Service that `init` would list as called lost its pods.",
    details: [
      "`init` lists no call to a virus scanner, a mail relay or a search engine, because few requests usually need one. Such a call is a doubt until you list it, or delete the entries of `assumptions` with `field: workload.calls`.",
    ],
  },
  remedy: {
    field: "workload.calls",
    text: "list the calls, or write `[]`, and delete any assumptions about this field",
  },
  metrics: REQUESTS,
  warnings: { uncalledExternal: { about: "Nothing calls a server in `external`." } },
  ...fromDependencies(unlistedCalls),
  doubt: {
    rank: 10,
    reading: "Every request needs the call, or a proxy's share of them.",
    assumed: "requests need no call that is not listed",
    statedIn: "workload.calls",
    worse: ({ evidence }) => evidence.flatMap(readingsOf),
  },
};

/** A call that closes a cycle can be needed too, by the users of another workload. */
function unlistedCalls({ spec, model, graph }: CompiledInput): UnlistedCall[] {
  const listed = spec.workload?.calls;
  if (listed !== undefined && statesAllCalls(spec)) return [];
  const requested = new Set(model.traffic.flatMap((traffic) => workloadsBehind(traffic, model)));
  const frontEnds = graph.running.filter((workload) => requested.has(subjectOf(workload)));
  const inferredCalls = inferCalls(graph, frontEnds);
  // The author of a list may have deleted the optional calls, but `init` has never written those for a feature.
  const { calls = [], cyclic = [] } = listed === undefined ? inferredCalls : {};
  const forFeatures = inferredCalls.forFeatures.filter(
    (call) => !listed?.some((entry) => isEntryOf(call, entry)),
  );
  // A proxy's callback is no upstream, so it takes no share of the requests from the other calls.
  const all = [
    ...withEntries(calls, graph),
    ...withEntries([...calls, ...cyclic, ...forFeatures], graph).slice(calls.length),
  ];
  const chains = (cyclic.length === 0 ? [] : frontEnds).map((frontEnd) => ({
    of: subjectOf(frontEnd),
    calls: shortestChains(all, [frontEnd], graph.backends).calls,
  }));
  return all.map((inferred) => {
    const { from, to, setting } = inferred;
    const { from: _, ...call } = inferred.entry;
    const [caller, callee] = [nameText(subjectOf(from)), nameText(subjectOf(to))];
    const inChainsOf = chains.flatMap((chain) => (chain.calls.has(inferred) ? chain.of : []));
    const worse = `${caller} needs ${callee}, which it names in ${setting.name}`;
    return {
      id: `${subjectOf(from)} ${subjectOf(to)} ${setting.name}`,
      users: [subjectOf(from)],
      needs: { kind: "somePod", workloads: (graph.backends.get(to) ?? []).map(subjectOf) },
      text: `${caller} does not need ${callee}, which it names in ${setting.name} and which lost its pods`,
      ...(setting.isForStart
        ? { isForStart: true }
        : { reading: { worse, call, ...(inChainsOf.length > 0 && { inChainsOf }) } }),
    };
  });
}

function readingsOf({ id, users, reading }: UnlistedCall): DoubtReading[] {
  if (reading === undefined) return [];
  const { call, ...details } = reading;
  return users.map((of) => ({
    id,
    of,
    ...details,
    isTriedAlways: true,
    fields: withCalls([{ from: of, ...call }]),
  }));
}
