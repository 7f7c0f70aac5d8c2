/** The longest jobs of a user. The files of the ticket shop and the insurer are not in the repository. */
export const SHARED_JOBS = "../shared/jobs";

export const LONG_JOBS = {
  comparison: ["compare", "scenarios/production-centre-lost/scenario.yaml"],
  tickets: ["run", `${SHARED_JOBS}/tickets/scenario.yaml`, "--each-failure"],
  insurer: ["run", `${SHARED_JOBS}/insurer/stretched.yaml`, "--each-failure"],
  months: [
    "plan",
    `${SHARED_JOBS}/speed/servers.yaml`,
    ...["--survive", "anyZone", "--drained", "1", "--forecast", `${SHARED_JOBS}/insurer/forecast.csv`],
  ],
} as const;
