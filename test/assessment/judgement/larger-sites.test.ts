/** With "two sites, three centres", the loss of the remote centre is that of a site, but says nothing about the city. */
import { expect, it } from "vitest";
import { app } from "../../outages/company.ts";
import { resultOf, rto, specOf, spread, ZONE } from "../challenge/support.ts";

const centre = (name: string) => ({
  name,
  nodePools: [{ name: "w", count: 1, allocatable: { cpu: "8", memory: "32Gi" } }],
});
const CITY_AND_REMOTE = [
  { name: "city", centres: [centre("a"), centre("b")] },
  { name: "remote", centres: [centre("far")] },
];
const SITES_OF_ONE_CENTRE = ["a", "b", "far"].map((name) => ({
  name: `${name}-site`,
  centres: [centre(name)],
}));

const REMOTE = { name: "far-lost", kind: "power", scope: { centre: "far" }, at: "3m", separateRuns: true };
const CITY = { ...REMOTE, name: "city-lost", scope: { site: "city" } };
const OBJECTIVE = { objectives: [rto("deployment/default/web", { under: ["anySite"] })] };
const REQUIREMENT = { requirements: { recoverFrom: ["anySite"], allowPending: ["default/web-*"] } };

async function untestedIn(sites: object[], failures: object[], required: object, failure?: string) {
  const web = app("web", 3, { pod: spread("web", ZONE, "DoNotSchedule") });
  const spec = specOf(web, { horizon: "20m", topology: { sites }, failures, ...required });
  const options = { replications: 1, challenge: false, ...(failure && { failure }) };
  const { verdict, judgement } = (await resultOf(spec, options)).answer;
  const untested = judgement.reasons.flatMap((reason) => ("failures" in reason && reason.failures) || []);
  return { status: verdict.status, untested };
}

it.each([
  ["an objective", OBJECTIVE],
  ["a required recovery", REQUIREMENT],
])("the remote centre alone does not test %s for any site", async (_, required) => {
  expect(await untestedIn(CITY_AND_REMOTE, [REMOTE], required)).toEqual({
    status: "warn",
    untested: [{ site: "city" }],
  });
  expect(await untestedIn(SITES_OF_ONE_CENTRE, [REMOTE], required)).toEqual({ status: "pass", untested: [] });
});

it("nothing is missing if the city is lost too, or if --failure asks for one loss", async () => {
  expect(await untestedIn(CITY_AND_REMOTE, [REMOTE, CITY], OBJECTIVE)).toMatchObject({ untested: [] });
  expect(await untestedIn(CITY_AND_REMOTE, [REMOTE, CITY], OBJECTIVE, "far-lost")).toEqual({
    status: "pass",
    untested: [],
  });
});

it("a loss of the city that occurs in no run does not test it", async () => {
  const { at: _, ...rare } = { ...CITY, timeToFailure: "3650d" };
  expect(await untestedIn(CITY_AND_REMOTE, [REMOTE, rare], OBJECTIVE)).toMatchObject({
    untested: [{ site: "city" }],
  });
});
