/** The parts of each command's JSON that decide its answer, and that `output.txt` therefore records. */

/** Maps a path to the keys to record of each value that it matches. Without keys, the whole value is recorded. */
export type Parts = Readonly<Record<string, string>>;

const RISKS = "policy of history kind count size place misses witness fix.changes";

const RECOVERY =
  "failure runs of result isUncovered atRisk missed course rto.value rto.censored rto.end failing wasDown manualAction " +
  "store rpo.value rpo.isUpperBound lostWrites.value noQuorum.value assumesCapacity carriedLoad.fraction " +
  "capacity.course capacity.missingPods capacity.pendingPods downtimePerYear.seconds";

const EXPERIMENT: Parts = {
  "answer.verdict": "status challenged",
  "answer.judgement.result": "",
  "answer.judgement.reasons[*]": "kind name candidate failure of metric condition field placement",
  "answer.objectives[*]": "label status reached spareSeconds untested",
  "answer.choice": "chosen passes recommended ranked steps challenge",
  "answer.choice.figures[*]": "policy missedObjectives slowest.rto.value successRate pendingPods",
  "answer.rankings[0].rows[*]": "name runs censored mean difference.significant",
  "answer.recovery.failures[*]": RECOVERY,
  "answer.recovery.failures[*].timeline": "of stages steps",
  "answer.worstRun.stages[*]": "stage seconds",
  "answer.causes[*]": "failure kind roots objects share setting atExpiry",
  "answer.diagnoses[*]":
    "of state cause roots fromUs untilUs setting failures warns alsoWithoutFailures remedy",
  "answer.assumptions[decidesResult=true].field": "",
  "answer.placements": "samples untried",
  "answer.placements.risks[*]": RISKS,
  "answer.improvements": "missed unfixed stoppedBy",
  "answer.improvements.solution": "label meetsObjectives isConfirmed price",
  "answer.improvements.unsafe": "label meetsObjectives isConfirmed changes[*].text",
  "answer.improvements.rejected[*]": "",
  "answer.improvements.helpful[*]": "changes missed better worse cost",
  "answer.improvements.unhelpful[*]": "changes blocks isUnsafe screened.failures",
  "answer.margins.objectives[*].margins[*]": "input value holdsAt missedAt failure",
  "objectives[met=false]": "variant policy failure objective.metric of value missedRuns",
  "yearly[*]": "",
  "requestLatencies[*]": "",
};

const PLAN: Parts = {
  isFeasible: "",
  status: "",
  challenged: "",
  // One pool.
  count: "",
  "evaluations[*]": "count met binding.kind binding.pods binding.moreNodesHelp",
  // All pools.
  "plan.now.fits": "",
  "plan.search": "counts cost bound proven",
  "plan.oneLess[*]": "pool answer.fits answer.lost answer.rule answer.left.length",
  "proofs[*]": "counts met expected replications lost pool missed outages left.length",
  settled: "",
  simulated: "",
  otherSeeds: "",
  "doubts[*]": "",
  "bottlenecks[*]": "",
  "autoscaled[*]": "",
  "breakdown.sets[*]": "pools nodes steps",
  withoutLosses: "",
  headroomAfterLoss: "",
  "sizes[*]": "",
  "headroom[*]": "",
  "replicas[*]": "",
  "rules[*]": "",
  growth: "months alive.months planned.months",
  "usage.workloads[*]": "workload cpu saving",
  // By month.
  byMonth: "lasts peak bound simulated isShortToday",
  "byMonth.months[*]": "month counts pods cost",
  "byMonth.orders[*]": "pool nodes month orderBy purchase",
  "byMonth.commitments[*]": "",
  // Designs.
  "designs[*]":
    "layout etcd stores result decidedBy pricePerMonth nodes centreLostSeconds homeLostSeconds why",
  capacity: "",
  "objectives[*]": "",
  fixes: "",
  placements: "samples untried inNewCluster",
  "placements.risks[*]": RISKS,
};

export const PARTS = {
  run: EXPERIMENT,
  compare: EXPERIMENT,
  etcd: EXPERIMENT,
  init: {},
  worst: {},
  plan: PLAN,
  drill: {
    "verdict.status": "",
    "rows[*]": "id since expected range endsAt",
    "noReturn.row": "",
    "abort[*]": "",
    "stages[*]": "",
    "calibrations[*]": "",
    "unexpected[*]": "",
    "unexplained[*]": "",
    "unreproduced[*]": "",
  },
  explain: { "explanations[*]": "verdict limitingFactor.kind limitingFactor.moreNodesHelp" },
  check: {
    passed: "",
    "findings[*]": "rule severity subject line trial figures cause fix.summary fix.resolves fix.figures",
    "unchecked[*]": "subject affectsVerdict",
    trials: "",
  },
} satisfies Record<string, Parts>;

export type Command = keyof typeof PARTS;
