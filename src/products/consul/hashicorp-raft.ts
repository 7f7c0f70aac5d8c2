/**
 * The elections of github.com/hashicorp/raft (raft.go: runFollower, runCandidate, requestVote and requestPreVote).
 *
 * Every timer runs for one to two timeouts. A follower checks its leader whenever its timer fires, and becomes a
 * candidate if it has heard nothing for one timeout. Until then it refuses its vote, so the first election fails.
 * The next candidate fails too if the first one has voted for itself in the same term, and they must wait for another
 * timer. With pre-vote, which came with version 1.7, a failed election starts no term and the second candidate wins.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import { distributionOf, type Mechanism, mechanism } from "../../scenario/applications/mechanism.ts";

/** HeartbeatTimeout and ElectionTimeout in DefaultConfig. */
const TIMEOUT_US = SECOND;
/** Consul's and Vault's default. A value of 0 selects it too. */
const MULTIPLIER = 5;
/** The number of timers after which their phase no longer depends on the start. */
const SETTLING_TIMERS = 10;
const ELECTIONS_MAX = 4;

/** `multiplier` is the name of the setting that scales the timeout. `withPreVote` matches the images that have it. */
export function hashicorpRaft(multiplier: string, withPreVote: string): Mechanism {
  const settings = {
    multiplier: { pattern: multiplier, default: MULTIPLIER },
    preVote: { pattern: `^container \\S+ \\S*${withPreVote}`, default: false },
  };
  return mechanism(settings, (values, { voters }) => {
    const timeoutUs = TIMEOUT_US * (values.multiplier || MULTIPLIER);
    return {
      detectionUs: distributionOf((uniform) => electionUs(timeoutUs, voters, values.preVote, uniform)),
    };
  });
}

function electionUs(timeoutUs: Micros, voters: number, hasPreVote: boolean, uniform: () => number): Micros {
  const timerUs = (): Micros => timeoutUs * (1 + uniform());
  const campaignsOfFollower = (): Micros[] => {
    let atUs = -SETTLING_TIMERS * timeoutUs;
    while (atUs < timeoutUs) atUs += timerUs();
    const campaigns = [atUs];
    while (campaigns.length < ELECTIONS_MAX) {
      atUs += timerUs();
      campaigns.push(atUs);
    }
    return campaigns;
  };
  const followers = Array.from({ length: Math.max(1, voters - 1) }, campaignsOfFollower);
  const needed = Math.min(majorityOf(voters), followers.length);
  const grants = (voter: readonly Micros[], atUs: Micros, term: number): boolean => {
    const ownTerm = voter.filter((us) => us <= atUs).length;
    return ownTerm > 0 && (hasPreVote || ownTerm < term);
  };
  const wins = followers.flatMap((own) =>
    own.filter((atUs, index) => {
      const votes = followers.filter((voter) => voter === own || grants(voter, atUs, index + 1));
      return votes.length >= needed || index === ELECTIONS_MAX - 1;
    }),
  );
  return Math.min(...wins);
}
