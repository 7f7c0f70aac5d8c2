/** Generates the tables of docs/reference/built-in-models.md from the registries that the simulation uses. */

import { present } from "../../src/base/assert.ts";
import { durationText } from "../../src/base/units/duration-text.ts";
import { MILLISECOND } from "../../src/base/units/time.ts";
import { CONTAINER_NETWORKS } from "../../src/cluster/container-network/rules/cni/registry.ts";
import type { Convergence, Ipam } from "../../src/cluster/container-network/rules/cni/types.ts";
import { type NodeRepair, type NodeUpgrade, PROVIDERS, type Timer } from "../../src/kube/providers/table.ts";
import { BUILT_IN_PROFILES } from "../../src/scenario/applications/registry.ts";
import { CLOUD_PRODUCTS, type ProductCheck } from "../../src/scenario/cloud-products.ts";
import { EXTERNAL_PRESETS } from "../../src/scenario/external/presets.ts";
import { documentedJsonSchema } from "../../src/scenario/json-schema.ts";
import { applicationProfile } from "../../src/scenario/schema/applications.ts";
import { referenceOf, type Schema } from "./field-reference.ts";
import { code, markdownTable, paragraph } from "./markdown.ts";
import { productTable } from "./products.ts";

/** Returns the Markdown tables, keyed by the name of the generated section of the page that each one fills. */
export function builtInModelsReference(): Record<string, string> {
  return {
    providers: providerTable(),
    "load balancers": loadBalancerTable(),
    "managed databases": presetTable(),
    "container networks": containerNetworkTable(),
    products: productTable(),
    profiles: profileOrder(),
    "profile fields": profileFields(),
  };
}

function providerTable(): string {
  const rows = Object.entries(PROVIDERS).map(([name, { repair, upgrade, spot }]) => [
    code(name),
    repairText(repair),
    drainsAtOnceText(upgrade.atOnce),
    timerText(upgrade.gap),
    drainLimitText(upgrade.drainLimit),
    spot === undefined ? "" : timerText(spot.notice),
  ]);
  return markdownTable(
    ["`provider`", "A failed node is", "Drains at once", "Between drains", "A blocked drain", "Spot notice"],
    rows,
  );
}

function repairText(repair: NodeRepair | undefined): string {
  if (repair === undefined) return "Not repaired";
  const action = repair.action === "restart" ? "Restarted" : "Replaced";
  return `${action} after ${timerText(repair.after)}${repair.startsAtNotReady ? " of NotReady" : ""}`;
}

function drainsAtOnceText(atOnce: NodeUpgrade["atOnce"]): string {
  if ("nodes" in atOnce) return marked(atOnce.nodes === "zone" ? "One zone" : `${atOnce.nodes}`, atOnce);
  return `${marked(`${atOnce.percent} %`, atOnce)}${atOnce.max === undefined ? "" : `, at most ${atOnce.max}`}`;
}

function drainLimitText(limit: NodeUpgrade["drainLimit"]): string {
  if (limit === undefined) return "Waits";
  return `${limit.action === "fail" ? "Fails the upgrade" : "Is forced"} after ${timerText(limit)}`;
}

function timerText(timer: Timer): string {
  return marked(durationText(timer.us), timer);
}

function marked(text: string, { isEstimate }: Pick<Timer, "isEstimate">): string {
  return isEstimate ? `${text}\\*` : text;
}

function loadBalancerTable(): string {
  const products = Object.values(CLOUD_PRODUCTS).flatMap((byType) => Object.values(byType));
  const rows = products.map((product) => [
    product.label,
    product.targets,
    [
      checkText("", product.check),
      checkText("With `Local`: ", product.localCheck),
      checkText("For pods: ", product.podCheck),
      checkText("For a Gateway: ", product.gatewayCheck),
      product.failsAtOnce ? ["One error response is enough."] : [],
    ]
      .flat()
      .join(" "),
    product.zonal === undefined ? "" : code(`${product.zonal.crossZone}`),
    product.failsOpen ? "Uses all" : "Fails",
    product.registration,
    product.deregistration,
  ]);
  return markdownTable(
    [
      "Product",
      "`targets`",
      "Health check: interval, timeout, failures, successes",
      "`crossZone`",
      "With no healthy target",
      "`registration`",
      "`deregistration`",
    ],
    rows,
  );
}

function checkText(prefix: string, check: ProductCheck | undefined): string[] {
  return check ? [`${prefix}${check.every}s, ${check.timeout}s, ${check.failures}, ${check.successes}.`] : [];
}

function presetTable(): string {
  const rows = Object.entries(EXTERNAL_PRESETS).map(([name, preset]) => [
    code(name),
    `[${preset.title}](${preset.source})`,
    `${preset.zoneCount}`,
    code(preset.election),
    Object.entries(preset.replication)
      .map(([key, value]) => code(`${key}: ${value}`))
      .join(", "),
    `${preset.failover.join(" to ")}${preset.restart ? `; alone, ${preset.restart[0]}` : ""}`,
    preset.dnsTtl ?? "The address stays",
  ]);
  return markdownTable(
    ["`preset`", "Stands for", "Zones", "`election`", "`replication`", "`failover`", "`dnsTtl`"],
    rows,
  );
}

function containerNetworkTable(): string {
  const rows = CONTAINER_NETWORKS.flatMap(({ name, modes, defaultMode }) =>
    Object.entries(modes).map(([mode, { overheadBytes, hopUs, convergence }]) => [
      code(name),
      `${code(mode)}${mode === defaultMode ? " (default)" : ""}`,
      `${overheadBytes} bytes`,
      `${hopUs} µs`,
      convergenceText(convergence),
    ]),
  );
  const plugins = CONTAINER_NETWORKS.map(({ name, ipam, policies }) => [
    code(name),
    ipamText(ipam),
    policies === undefined ? "Ignored" : "Enforced",
  ]);
  return [
    markdownTable(["`plugin`", "Pod addresses", "NetworkPolicy"], plugins),
    markdownTable(["`plugin`", "`mode`", "Overhead", "Latency per hop", "Routes"], rows),
  ].join("\n");
}

function convergenceText(convergence: Convergence): string {
  const time = (ms: number): string => durationText(ms * MILLISECOND);
  switch (convergence.kind) {
    case "static":
      return "Static";
    case "bgp":
      return `BGP: holds for ${time(convergence.holdMs)}, retries every ${time(convergence.retryMs)}`;
    case "mesh":
      return `Mesh: relays within ${time(convergence.heartbeatMs * convergence.missed)}`;
  }
}

function ipamText(ipam: Ipam): string {
  switch (ipam.kind) {
    case "podCIDR":
      return "One range per node";
    case "blocks":
      return `Up to ${ipam.blocksPerNodeMax} /${ipam.prefix} blocks per node`;
    case "shared":
      return "Shared by the nodes";
  }
}

function profileOrder(): string {
  return `${paragraph(`${BUILT_IN_PROFILES.map(({ name }) => code(name)).join(", ")}.`)}\n`;
}

/** The settings in `rule` and `overrides` are left out, because the Scenario reference has them. */
function profileFields(): string {
  const { properties }: Schema = documentedJsonSchema(applicationProfile);
  const spec = present(properties?.spec, "the spec of a profile");
  const { rule: _rule, overrides: _overrides, ...own } = spec.properties ?? {};
  return referenceOf({ ...spec, properties: own }, "built-in-models.md");
}
