/** Says whether the remaining nodes hold the workloads, and whether the survivors carry the load (assessment/survivors.ts). */

import { overloadWeightOf } from "../assessment/survivors.ts";
import { amountText, percentText } from "../base/metrics/metric-text.ts";
import { type Bottleneck, fractionText } from "../base/metrics/remaining-capacity.ts";
import { secondsText } from "../base/units/duration-text.ts";
import { capitalised, inClustersText, listText, nameText } from "../base/words.ts";
import type { LoadAnswer } from "../outages/survivor-types.ts";
import type { CarriedLoad } from "../outages/timeline-types.ts";
import type { FailureOutcome } from "../outages/types.ts";
import { CAPACITY_MIN } from "../simplifications/shared/busy-limit.ts";
import { STATE_PHRASES } from "./state-text.ts";
import { whenText } from "./summary/objective-text.ts";
import type { Summary } from "./summary/types.ts";

/** From this use of the CPU requests on, a reader would take the figure for an overload. */
const LOOKS_OVERLOADED = 0.9;

type WithRecovery = Pick<Summary, "recovery">;

/** Says whether the survivors of the covered failures carry the load. It is "" without a load model. */
export function loadSentence({ recovery }: WithRecovery): string {
  const { failures, when } = coveredFailures(recovery);
  return carriedSentence(failures, when, failures.length === recovery?.failures.length) ?? "";
}

/** Says that the nodes which survive a covered failure are too few, or is "". */
export function shortageSentence({ recovery }: WithRecovery): string {
  const { failures, when } = coveredFailures(recovery);
  const fractionOf = ({ carriedLoad }: FailureOutcome): number =>
    carriedLoad?.bottleneck ? carriedLoad.fraction : 1;
  const [least] = failures
    .filter((outcome) => fractionOf(outcome) > 0 && fractionOf(outcome) < CAPACITY_MIN)
    .sort((a, b) => fractionOf(a) - fractionOf(b));
  const shortage = least?.carriedLoad && shortageText(least.carriedLoad);
  if (least && shortage) return `${capitalised(shortage)}${when(least)}.`;
  const unlucky = failures.find((outcome) => unseenPending(outcome).length > 0);
  return unlucky ? pendingSentence(unlucky, when(unlucky)) : "";
}

export function loadSentences(summary: WithRecovery): string[] {
  return [loadSentence(summary), shortageSentence(summary)].filter((text) => text !== "");
}

/** `when` names a failure, unless it is the only one. */
function coveredFailures(recovery: Summary["recovery"]) {
  return {
    failures: recovery?.failures.filter(({ isUncovered }) => !isUncovered) ?? [],
    when: (outcome: FailureOutcome): string => (recovery?.failures.length === 1 ? "" : whenText(outcome)),
  };
}

function carriedSentence(
  failures: readonly FailureOutcome[],
  when: (outcome: FailureOutcome) => string,
  areAllCovered: boolean,
): string | undefined {
  const loaded = failures.flatMap((outcome) => {
    const { load } = outcome.survivors ?? {};
    return load ? { ...outcome, load } : [];
  });
  const [worst] = loaded.toSorted((a, b) => overloadWeightOf(b.load) - overloadWeightOf(a.load));
  const refusal = worst && notCarriedText(worst);
  if (worst && refusal)
    return `The survivors do not carry the load${isTemporary(worst.load) ? " at first" : ""}: ${refusal}${when(worst)}.`;

  const [busiest] = loaded
    .filter(({ load }) => load.kind === "carried")
    .sort(
      (a, b) =>
        overloadWeightOf(b.load) - overloadWeightOf(a.load) ||
        (b.busiest?.fraction ?? 0) - (a.busiest?.fraction ?? 0),
    );
  if (busiest === undefined) return undefined;
  const { withoutLoad, peak } = busiest.survivors ?? {};
  const hasOutage = loaded.some(({ load, missed }) => load.kind === "notRecovered" || missed.includes("rto"));
  const claim = `The survivors${withoutLoad ? " with a load model" : ""} carry ${hasOutage ? "the requests that reach them" : "the load"}`;
  // A risk is a placement after an upgrade or an outage, whose run is not among those of the failure.
  const cluster = loaded.some(({ atRisk }) => atRisk) ? " in a new cluster" : "";
  const untried = loaded.filter(({ survivors }) => survivors?.peak === "untried");
  // The use of the CPU at a quiet time would only reassure.
  if (untried.length > 0)
    return `${claim}${cluster} at the simulated time, but the peak of the traffic was not tried${untried.length < loaded.length ? " under each failure" : ""}.`;
  const use = useText(busiest, when(busiest));
  const runs = areAllCovered ? " in every run" : " under each covered failure";
  return `${claim}${cluster || runs}${peak ? ", also at the peak" : ""}${use && `; ${use}`}.`;
}

export function isTemporary(load: LoadAnswer): boolean {
  return load.kind === "overloaded" && !load.isLasting && load.seconds !== undefined;
}

/** For example `the pods of web are overloaded for 6m`. It is undefined unless the load is too high. */
export function notCarriedText({ survivors }: FailureOutcome): string | undefined {
  const { load, state } = survivors ?? {};
  const text = overloadText(load);
  return text && state ? `${text} ${STATE_PHRASES[state]}` : text;
}

function overloadText(load: LoadAnswer | undefined): string | undefined {
  if (load?.kind === "tooFewCores") return "there is more work than cores";
  if (load?.kind !== "overloaded") return undefined;
  if (load.seconds === undefined) return `requests to ${nameText(load.of)} wait in long queues`;
  const course = load.isLasting
    ? "stay overloaded"
    : `are overloaded for ${secondsText(Math.round(load.seconds))}`;
  return `the pods of ${nameText(load.of)} ${course}`;
}

/** For example `web uses up to 75 % of its CPU requests`. A pod can use more than it requests, and still be fast enough. */
export function useText({ busiest, survivors }: FailureOutcome, when = ""): string {
  const failing = survivors?.load?.kind === "carried" ? survivors.load.failingFraction : undefined;
  const loss = failing === undefined ? "" : `the busy pods fail ${percentText(failing)} of the requests`;
  if (busiest === undefined) return loss;
  const use = `${nameText(busiest.of)} uses up to ${percentText(busiest.fraction)} of its CPU requests${when}`;
  if (loss) return `${use}, and ${loss}`;
  return busiest.fraction < LOOKS_OVERLOADED ? use : `${use}, without an overload`;
}

/** Only a plan's placement test can show that the nodes hold everything. The runs show sums, and one order of the pods each. */
export function holdsAll({ carriedLoad, capacity, survivors }: FailureOutcome): boolean {
  return survivors?.fit?.pending.length === 0 && capacity.pendingPods === 0 && !lacksCapacity(carriedLoad);
}

export function lacksCapacity(carriedLoad: CarriedLoad | undefined): boolean {
  return carriedLoad !== undefined && (carriedLoad.fraction < 1 || carriedLoad.withoutNodes.length > 0);
}

/** The workloads that the placement test leaves with a Pending pod, and that have none in the worst run. */
export function unseenPending({ survivors, capacity }: FailureOutcome): string[] {
  const seen = capacity.workloads.flatMap(({ of, pendingPods }) => (pendingPods > 0 ? of : []));
  return survivors?.fit?.pending.filter((workload) => !seen.includes(workload)) ?? [];
}

function pendingSentence(outcome: FailureOutcome, when = ""): string {
  const { lacking } = outcome.survivors?.fit ?? {};
  const reason = lacking ? `for lack of ${listText(lacking)}` : "because of their scheduling rules";
  return `Pods of ${listText(unseenPending(outcome).map(nameText), 2)} can stay Pending${when}, ${reason}.`;
}

export function capacitySentences(outcome: FailureOutcome): string[] {
  const { carriedLoad } = outcome;
  const pending = unseenPending(outcome).length > 0 && pendingSentence(outcome);
  if (carriedLoad === undefined) return pending ? [pending] : [];
  const { withoutNodes, later, served } = carriedLoad;
  const shortage = shortageText(carriedLoad);
  return [
    shortage !== undefined && `${capitalised(shortage)}.`,
    pending || (shortage === undefined && enoughSentence(outcome, carriedLoad)),
    later !== undefined &&
      `After ${secondsText(later.seconds)}, the capacity${inClustersText(later.clusters)} rose to ${fractionText(later.fraction)} of the load.`,
    served !== undefined && `At the end, the overloaded pods served ${percentText(served)} of the requests.`,
    withoutNodes.length > 0 &&
      `${listText(withoutNodes.map(nameText), 2)} can run on none of the remaining nodes.`,
  ].filter((text) => text !== false);
}

function enoughSentence(outcome: FailureOutcome, { bottleneck, clusters = [] }: CarriedLoad): string | false {
  const { fit } = outcome.survivors ?? {};
  if (bottleneck === null) return false;
  if (holdsAll(outcome))
    return `The remaining nodes can hold all the workloads${fit?.allowsPending ? ", apart from the pods that may stay Pending" : ""}.`;
  const sum = `The remaining nodes${inClustersText(clusters)} had enough CPU and memory in total`;
  if (outcome.capacity.pendingPods > 0) return `${sum}, but some pods stayed Pending.`;
  return fit ? false : `${sum}. Whether every pod finds a node in any order was not tested.`;
}

/** For example `the remaining nodes have only 90 of the 258 cores that web requests (35 %)`, or undefined if they have all. */
function shortageText({ bottleneck, fraction, clusters = [] }: CarriedLoad): string | undefined {
  if (bottleneck === null || fraction >= 1) return undefined;
  const { requested, available, resource, workloads } = bottleneck;
  const who = workloads.length > 2 ? `${workloads.length} workloads` : listText(workloads.map(nameText));
  if (resource === "pods")
    return `only ${available} of the ${requested} replicas of ${who} run${inClustersText(clusters)} (${fractionText(fraction)})`;
  const amounts = `${amountOf(available, resource)} of the ${amountOf(requested, resource)}`;
  const unit = resource === "cpu" ? "cores" : "GiB of memory";
  return `the remaining nodes${inClustersText(clusters)} ${bottleneck.hasPending ? "hold pods with" : "have"} only ${amounts} ${unit} that ${who} ${workloads.length > 1 ? "request" : "requests"} (${fractionText(fraction)})`;
}

function amountOf(amount: number, resource: Bottleneck["resource"]): string {
  return amountText(resource === "cpu" ? amount : amount / 2 ** 30, "");
}
