import { CPU, definePolicy, type PolicyJob } from "seatrial";

export default definePolicy({
  name: "FairShare",
  description: "Starts the jobs of the users who have used the least CPU time first, and packs their pods.",
  args: { jobsPerUser: { default: 8, min: 1 } },
  create: ({ jobs, now }, { jobsPerUser }) => {
    /** The millicore-seconds of each user's finished jobs. */
    const used = new Map<string, number>();
    const usedBy = ({ user }: PolicyJob) => used.get(user) ?? 0;
    return {
      ended: (job) => {
        const seconds = Math.floor((now() - job.startedUs) / 1_000_000);
        used.set(job.user, usedBy(job) + job.requestOf(CPU) * seconds);
      },
      queueSort: (a, b) =>
        usedBy(a) - usedBy(b) || a.submittedUs - b.submittedUs || Number(a.name > b.name) - Number(a.name < b.name),
      hold: (_view, job) => {
        const count = jobs.running.filter(({ user }) => user === job.user).length;
        return count >= jobsPerUser ? "its user runs too many jobs" : undefined;
      },
      score: (view, pod, node) => {
        const cpu = view.requested(node, CPU) + pod.shape.requestOf(CPU);
        return Math.min(100, Math.floor((100 * cpu) / Math.max(1, view.allocatable(node, CPU))));
      },
    };
  },
});
