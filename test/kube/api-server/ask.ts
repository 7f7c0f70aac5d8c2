/** Asks an API server what it makes of a manifest, behind `kubectl proxy`. Nothing is created. */

import type { Manifest } from "./cases.js";

const PLURALS: Readonly<Record<string, string>> = {
  Ingress: "ingresses",
  NetworkPolicy: "networkpolicies",
  PriorityClass: "priorityclasses",
  RuntimeClass: "runtimeclasses",
  StorageClass: "storageclasses",
};
/** Others each time. */
const UID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
const IN_NO_NAMESPACE = [
  "PersistentVolume",
  "StorageClass",
  "PriorityClass",
  "RuntimeClass",
  "Node",
  "Namespace",
];

interface Status {
  readonly message: string;
  readonly details?: { readonly causes?: readonly { readonly field: string; readonly message: string }[] };
}

/** "taken", or each reason for which it is refused; examples and expressions in them are cut off. */
export async function ask(server: string, manifest: Manifest): Promise<string[]> {
  const { apiVersion = "", kind = "", metadata } = manifest;
  const group = apiVersion.includes("/") ? "apis" : "api";
  const namespace = IN_NO_NAMESPACE.includes(kind) ? "" : `/namespaces/${metadata?.namespace ?? "default"}`;
  const plural = PLURALS[kind] ?? `${kind.toLowerCase()}s`;
  const url = `${server}/${group}/${apiVersion}${namespace}/${plural}?dryRun=All&fieldValidation=Strict`;
  const headers = { "content-type": "application/json" };
  const answer = await fetch(url, { method: "POST", headers, body: JSON.stringify(manifest) });
  const text = await answer.text();
  if (answer.ok) return ["taken"];
  const { message, details }: Status = text.startsWith("{") ? JSON.parse(text) : { message: text.trim() };
  const reasons = details?.causes?.map((cause) => `refused ${cause.field}: ${cause.message}`) ?? [
    `refused: ${message}`,
  ];
  return [
    ...new Set(
      reasons.map((reason) =>
        reason
          .replaceAll(/\s+/g, " ")
          .replaceAll(UID, "…")
          .replace(/ \((e\.g\.|regex).*$/, ""),
      ),
    ),
  ];
}

interface Container {
  readonly name: string;
  readonly resources?: { readonly requests?: Amounts; readonly limits?: Amounts };
}
type Amounts = Readonly<Record<string, string>>;

/**
 * Creates the pods, one after the other, in a new namespace with these bounds, which is removed again: what their containers
 * have got, or why they were refused.
 */
export async function askForPods(
  server: string,
  namespace: string,
  bounds: readonly Manifest[],
  pods: readonly Manifest[],
): Promise<string[][]> {
  const home = `${server}/api/v1/namespaces`;
  const send = async (url: string, method: string, body?: object): Promise<Response> =>
    fetch(url, {
      method,
      headers: { "content-type": "application/json" },
      ...(body && { body: JSON.stringify(body) }),
    });
  await send(home, "POST", { metadata: { name: namespace } });
  for (const { kind = "", ...bound } of bounds) {
    const url = `${home}/${namespace}/${kind.toLowerCase()}s`;
    const { metadata } = (await (await send(url, "POST", { ...bound, kind })).json()) as {
      metadata: { name: string };
    };
    // Its controller has to have seen it: until then every pod is refused.
    for (let wait = 0; kind === "ResourceQuota" && wait < 100; wait++) {
      const { status } = (await (await send(`${url}/${metadata.name}`, "GET")).json()) as {
        status?: { used?: object };
      };
      if (status?.used !== undefined) break;
      await new Promise((done) => setTimeout(done, 50));
    }
  }
  const answers: string[][] = [];
  for (const [nth, pod] of pods.entries()) {
    const named = { ...pod, metadata: { name: `web-${nth}` } };
    const answer = await send(`${home}/${namespace}/pods`, "POST", named);
    const body = (await answer.json()) as Status & {
      readonly spec: { readonly containers: readonly Container[] };
    };
    answers.push(
      answer.ok
        ? body.spec.containers.map(resourcesOf)
        : [`refused: ${body.message.replaceAll(/\s+/g, " ")}`],
    );
  }
  await send(`${home}/${namespace}`, "DELETE");
  return answers;
}

/** `web: requests cpu=100m, limits cpu=500m`. */
function resourcesOf({ name, resources }: Container): string {
  return `${name}: requests ${listOf(resources?.requests)}, limits ${listOf(resources?.limits)}`;
}

function listOf(amounts: Amounts = {}): string {
  const list = Object.entries(amounts).map(([name, amount]) => `${name}=${amount}`);
  return list.length === 0 ? "none" : list.sort().join(" ");
}
