/** Remedies for requests that cannot cross a network partition. */
import { parseSubject } from "../../base/metrics/subject.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { ROUTING_DEFAULTS } from "../../scenario/defaults.ts";
import { itemsAt } from "../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";

export const FIXES = defineFixes({
  rerouting: { rank: RANK.setting, alternatives: [[rerouting]] },
  serviceCheck: { rank: RANK.setting, alternatives: [[serviceCheck]] },
});

function rerouting({ files, model: { topology, provider } }: Situation): ReturnType<Proposal> {
  if (provider !== undefined) return { obstacle: "The provider routes the network between its zones." };
  const bfd = { interval: ROUTING_DEFAULTS.bfdInterval, multiplier: ROUTING_DEFAULTS.bfdMultiplier };
  const { routing } = topology;
  const timers = `BFD (${bfd.interval} × ${bfd.multiplier})`;
  if (routing === undefined)
    return {
      summary: "routing with BGP and BFD",
      edits: files.set(["topology"], { routing: { protocol: "bgp", bfd } }),
      caveats: ["The other links then carry the detour."],
      manualSteps: [`Configure BGP with ${timers} on the routers between the centres.`],
    };
  if (routing.kind === "convergence" || routing.bfd !== undefined) return undefined;
  return {
    summary: "BFD for the routing",
    edits: files.set(["topology", "routing"], { bfd }),
    caveats: ["BFD also gives up a link after a short glitch."],
    manualSteps: [`Configure ${timers} on the routers between the centres.`],
  };
}

/** The subject is a Service to which users send requests. A name checks only one. */
function serviceCheck({ files, subject }: Situation): ReturnType<Proposal> {
  const { namespace, name } = parseSubject(subject);
  const service = `${namespace}/${name}`;
  const notes = {
    caveats: ["A failure of a callee then fails the checks of every centre."],
    manualSteps: [
      `Give ${service} a health endpoint that makes the same calls as its requests.`,
      `Let the health check at your DNS provider request the health endpoint of ${service}.`,
    ],
  };
  const entryPoints = itemsAt(files.field(["network", "entryPoints"]), []);
  const index = entryPoints.findIndex(({ kind }) => kind === "dns");
  const dns = entryPoints[index];
  if (dns !== undefined) {
    if (valueAt(dns, ["check", "service"]) !== undefined) return undefined;
    const edits = files.set(["network", "entryPoints", index, "check"], { service });
    return { of: String(dns.name), summary: `check.service none -> ${service}`, edits, ...notes };
  }
  return {
    summary: `a DNS name that checks ${service}`,
    edits: files.set(["network"], {
      entryPoints: [{ name: "global-dns", kind: "dns", check: { service } }, ...entryPoints],
      entryFailover: undefined,
    }),
    ...notes,
  };
}
