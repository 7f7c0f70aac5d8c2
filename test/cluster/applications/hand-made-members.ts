/** Hand-made members of a store, for tests of one of its rules. A test changes their state directly. */
import type { Member, Members } from "../../../src/cluster/applications/members.ts";
import { type Partly, partly, podRecord, seconds } from "../../hand-made.ts";

/** The members a, b and c run in the centres 0, 1 and 2, and have 100s of writes. */
export function threeMembers(fields: Partly<Members> = {}) {
  const member = (node: number) =>
    partly<Member>({
      node,
      pod: podRecord(node),
      cluster: 0,
      votes: true,
      holdsData: true,
      canLead: true,
      standing: "active",
      positionUs: seconds(100),
    });
  const [a, b, c] = [member(0), member(1), member(2)];
  const all = [a, b, c];
  /** Those in `cutOff` reach only each other, and not the lock. */
  const [cutOff, stopped, standbys] = [new Set<Member>(), new Set<Member>(), new Set<Member>()];
  const reaches = (one: Member, other: Member) => cutOff.has(one) === cutOff.has(other);
  const started = () => all.filter((one) => !stopped.has(one));
  const running = () => started().filter(({ standing }) => standing === "active");
  const members = partly<Members>({
    all,
    get started() {
      return started();
    },
    get running() {
      return running();
    },
    primary: {
      quorum: 2,
      get running() {
        return running().filter((one) => !standbys.has(one));
      },
    },
    oldSide: {
      get alive() {
        return started();
      },
      fencedCentres: new Set(),
      isOrphan: () => false,
      hasOwnControlPlane: () => false,
    },
    of: ({ id }) => all[id],
    reaches,
    runs: (one) => running().includes(one),
    reachesLock: (one) => !cutOff.has(one),
    hasQuorum: (one) => running().filter((other) => reaches(one, other)).length >= 2,
    votersOf: () => partly({ count: 3, fullQuorum: 2, instance: { members: [{ role: "member" }] } }),
    peersOf: ({ cluster }) => running().filter((one) => one.cluster === cluster),
    homeOf: ({ node }) => node,
    isStandby: (one) => [...standbys].some((standby) => standby === one),
    lagOf: () => 0,
    ...fields,
  });
  return { a, b, c, members, cutOff, stopped, standbys, sim: { now: 0 } };
}
