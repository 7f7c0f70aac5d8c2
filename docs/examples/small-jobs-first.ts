import { backfilling, CPU, definePolicy, type PolicyJob } from "seatrial";

const HOUR_US = 3_600_000_000;

export default definePolicy({
  name: "SmallJobsFirst",
  description: "Starts small jobs first, but lets a job that has waited too long go before them.",
  args: { maxWaitHours: { default: 24, min: 0 } },
  create: (context, { maxWaitHours }) => {
    const isOverdue = (job: PolicyJob) => context.now() - job.submittedUs > maxWaitHours * HOUR_US;
    const rank = (job: PolicyJob) => (isOverdue(job) ? 0 : job.requestOf(CPU) * job.requestedUs);
    return { queueSort: (a, b) => rank(a) - rank(b), ...backfilling(context) };
  },
});
