import type { Evidence } from "../base/evidence.ts";
import { formatDuration } from "../base/units/time.ts";
import { listText } from "../base/words.ts";
import { lastRepairUs } from "../cluster/failures/failure-times.ts";
import { settlingUs } from "../cluster/horizon/settling.ts";
import { writtenHorizonUs } from "../cluster/model/run-length.ts";
import { durationUs } from "../scenario/scalars.ts";
import type { DoubtReading, ReadingSources, Simplification } from "./shared/definition.ts";
import { LOST_WRITES, REQUESTS } from "./shared/metrics.ts";
import { staysUnfenced, type UnfencedReturn, unfencedReturnsIn } from "./shared/unfenced-returns.ts";

/** It is enough for the nodes to boot, for etcd and the stores to elect their leaders, and for users to find them. */
const LATE_LINKS = "20m";

/** Its id is the place. */
type UnfencedPlace = Evidence & UnfencedReturn;

export const SIMPLIFICATION: Simplification<UnfencedPlace> = {
  name: "unfencedReturn",
  rank: 180,
  help: {
    description:
      "The links of a centre or site return together with its power, so its old etcd members and primaries learn of a failover at once.",
    when: "The power returned within the run, and a runbook had replaced etcd or a store without fencing it there.",
    details: [
      "A delay of the links matters, because the old members cannot learn of their successors until the links are back.",
    ],
  },
  remedy: {
    field: "actors[].do[].fence",
    text: "fence etcd and the stores in the lost place, or state the delay of its links in spec.linksAfterPower",
  },
  metrics: [...LOST_WRITES, ...REQUESTS],
  detectInModel(model) {
    if (model.linksAfterPowerUs !== undefined) return [];
    return unfencedReturnsIn(model).map((unfenced) => ({ id: unfenced.place, ...unfenced }));
  },
  reliedOn: (run, { evidence }) =>
    evidence
      .filter((candidate) => staysUnfenced(candidate, run))
      .map(({ id, place }) => ({
        id,
        of: "cluster",
        text: `the links of ${place} return together with its power`,
      })),
  doubt: {
    rank: 200,
    reading: `The links return ${LATE_LINKS} after the power.`,
    assumed: "a site's links return together with its power",
    canRelieve: true,
    statedIn: "linksAfterPower",
    worse: readingsOf,
  },
};

/** The writes that the old primary accepts are lost only when the links are back, so the reading can need a longer run. */
function readingsOf({ model, evidence: unfencedReturns }: ReadingSources<UnfencedPlace>): DoubtReading[] {
  if (unfencedReturns.length === 0) return [];
  const failures = model.failures.filter(({ name }) =>
    unfencedReturns.some(({ failure }) => failure === name),
  );
  const late = { ...model, linksAfterPowerUs: durationUs(LATE_LINKS) };
  const horizonUs = Math.max(
    writtenHorizonUs(model),
    ...failures.map((failure) => lastRepairUs(failure) + settlingUs(late, failure)),
  );
  const places = listText([...new Set(unfencedReturns.map(({ place }) => place))], 2);
  return [
    {
      of: "cluster",
      worse: `the power of ${places}, which is not fenced, returns ${LATE_LINKS} before its links`,
      fields: () => ({ linksAfterPower: LATE_LINKS, horizon: formatDuration(horizonUs) }),
    },
  ];
}
