/** The fields that an external service and replicated storage share: where the replicas are, and how they fail over. */
import { z } from "zod";
import { APPLICATION_DEFAULTS } from "../defaults.ts";
import { oneOf, optional } from "../fields.ts";
import { distribution, duration, locationName, wholeNumber } from "../scalars.ts";

const REPLICAS_MAX = 16;

const centres = z.array(locationName).min(1).max(REPLICAS_MAX);

export const placedStore = z.strictObject({
  centres: centres.describe(
    "The centre of each replica that takes part in failovers. The first has the primary.",
  ),
  witness: optional(
    locationName,
    "For the election `quorum`: the centre of a member that votes, but holds no data.",
  ),
  election: optional(
    oneOf(["quorum", "provider", "none"]),
    "What replaces a lost primary. `quorum`: a majority of the replicas and the witness, without which the primary stops too. `provider`: an automation that needs no quorum, and prefers the side of a partition with more centres. `none`: only a runbook.",
  ),
  failover: optional(
    distribution,
    "The time from the loss of the primary until another serves. A tenth of it is detection. A restart, a switchover and a promotion take the rest, unless the procedure of a preset has a time of its own.",
  ),
  replication: optional(
    z.strictObject({
      mode: oneOf(["semiSync", "sync", "async"]).describe(
        "`sync`: writes wait for `replicas` replicas, and block without them. `semiSync`: the primary continues alone after `timeout`. `async`: writes do not wait, and a failover loses the `lag`.",
      ),
      replicas: optional(
        wholeNumber(1, REPLICAS_MAX),
        "How many replicas besides the primary confirm a write. Default: all.",
      ),
      timeout: optional(
        duration,
        "For `semiSync`: how long writes wait for a lost replica. Default: the mean of `failover`.",
      ),
      lag: optional(
        duration,
        "How far the replicas that do not confirm writes are behind.",
        APPLICATION_DEFAULTS.lag,
      ),
    }),
    "How writes reach the replicas in `centres`. Default: `semiSync`.",
  ),
  standby: optional(
    z.strictObject({
      centres: centres.describe("The centre of each such replica."),
      lag: duration.describe("How far they are behind."),
    }),
    "Asynchronous replicas, usually in another site. Only a step `promoteReplica` or `switchover` makes one the primary.",
  ),
});

export type PlacedStoreInput = z.infer<typeof placedStore>;
