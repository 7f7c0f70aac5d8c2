/** Sends manifests to a real API server behind `kubectl proxy`, to record its responses. */

import type { Manifest } from "./cases.ts";

const PLURALS: Readonly<Record<string, string>> = {
  Ingress: "ingresses",
  NetworkPolicy: "networkpolicies",
  PriorityClass: "priorityclasses",
  RuntimeClass: "runtimeclasses",
  StorageClass: "storageclasses",
};
/** UIDs differ between runs, so they are removed from the responses. */
const UID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
const CLUSTER_SCOPED_KINDS = [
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

/**
 * Submits a manifest to the API server as a dry run. Returns ["taken"] if the server accepts it, and
 * otherwise the reasons for the rejection. The examples and regular expressions that the server appends to a
 * reason are removed.
 */
export async function submitDryRun(server: string, manifest: Manifest): Promise<string[]> {
  const { apiVersion = "", kind = "", metadata } = manifest;
  const group = apiVersion.includes("/") ? "apis" : "api";
  const namespace = CLUSTER_SCOPED_KINDS.includes(kind)
    ? ""
    : `/namespaces/${metadata?.namespace ?? "default"}`;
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
 * Creates a temporary namespace with the LimitRanges and ResourceQuotas in `bounds`, and then creates the
 * pods in it one at a time. Returns, for each pod, the resources of its containers or the reason why it was
 * rejected.
 */
export async function createPods(
  server: string,
  namespace: string,
  bounds: readonly Manifest[],
  pods: readonly Manifest[],
): Promise<string[][]> {
  const namespacesUrl = `${server}/api/v1/namespaces`;
  const send = async (url: string, method: string, body?: object): Promise<Response> =>
    fetch(url, {
      method,
      headers: { "content-type": "application/json" },
      ...(body && { body: JSON.stringify(body) }),
    });
  await send(namespacesUrl, "POST", { metadata: { name: namespace } });
  for (const { kind = "", ...bound } of bounds) {
    const url = `${namespacesUrl}/${namespace}/${kind.toLowerCase()}s`;
    const { metadata } = (await (await send(url, "POST", { ...bound, kind })).json()) as {
      metadata: { name: string };
    };
    // Wait for the quota controller, because every pod is rejected until the quota has a status.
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
    const answer = await send(`${namespacesUrl}/${namespace}/pods`, "POST", named);
    const body = (await answer.json()) as Status & {
      readonly spec: { readonly containers: readonly Container[] };
    };
    answers.push(
      answer.ok
        ? body.spec.containers.map(resourcesOf)
        : [`refused: ${body.message.replaceAll(/\s+/g, " ")}`],
    );
  }
  await send(`${namespacesUrl}/${namespace}`, "DELETE");
  return answers;
}

/** Formats a container as `web: requests cpu=100m, limits cpu=500m`. */
function resourcesOf({ name, resources }: Container): string {
  return `${name}: requests ${listOf(resources?.requests)}, limits ${listOf(resources?.limits)}`;
}

function listOf(amounts: Amounts = {}): string {
  const list = Object.entries(amounts).map(([name, amount]) => `${name}=${amount}`);
  return list.length === 0 ? "none" : list.sort().join(" ");
}
