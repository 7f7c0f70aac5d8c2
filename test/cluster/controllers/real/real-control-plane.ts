/** Runs a workload on a real control plane. */
import type { Manifest } from "../../../kube/api-server/cases.ts";
import { type FakeKubelets, send } from "./fake-kubelets.ts";
import type { ControlPlane, PodChange, Step } from "./stories.ts";

const GROUPS: Readonly<Record<string, string>> = { Job: "jobs" };
const VERSION_LABELS = ["pod-template-hash", "controller-revision-hash"];
const MERGE = "application/merge-patch+json";

export class RealControlPlane implements ControlPlane {
  readonly #server: string;
  readonly #nodes: FakeKubelets;
  readonly #namespace: string;
  readonly #manifest: Manifest;
  readonly #url: string;
  readonly #objectUrl: string;
  #version = 1;

  constructor(server: string, nodes: FakeKubelets, namespace: string, manifest: Manifest) {
    this.#server = server;
    this.#nodes = nodes;
    this.#namespace = namespace;
    this.#manifest = manifest;
    const { apiVersion, kind = "", metadata } = manifest;
    this.#url = `${server}/apis/${apiVersion}/namespaces/${namespace}/${GROUPS[kind] ?? `${kind.toLowerCase()}s`}`;
    this.#objectUrl = `${this.#url}/${metadata?.name}`;
  }

  async apply({ what, amount }: Step): Promise<void> {
    if (what === "create") {
      await send(`${this.#server}/api/v1/namespaces`, "POST", { metadata: { name: this.#namespace } });
      await send(this.#url, "POST", this.#manifest);
    } else if (what === "scale") await send(this.#objectUrl, "PATCH", { spec: { replicas: amount } }, MERGE);
    else if (what === "fail") await this.#nodes.fail(this.#namespace, amount);
    else if (what === "evict") await this.#nodes.evict(this.#namespace, amount);
    else {
      this.#version += what === "undo" ? -1 : 1;
      // The first template has no version annotation.
      const annotations = { version: this.#version === 1 ? null : String(this.#version) };
      await send(this.#objectUrl, "PATCH", { spec: { template: { metadata: { annotations } } } }, MERGE);
    }
  }

  changes(): readonly PodChange[] {
    return this.#nodes.events
      .filter(({ namespace }) => namespace === this.#namespace)
      .map(({ atMs, what, name, labels }) => ({
        atMs,
        name,
        isNew: what === "created",
        version: VERSION_LABELS.map((label) => labels[label]).find((hash) => hash !== undefined) ?? "",
      }));
  }

  now(): number {
    return Date.now();
  }

  wait(ms: number): Promise<void> {
    return new Promise((done) => setTimeout(done, Math.max(0, ms)));
  }

  async outcome(): Promise<string> {
    const job = (await send(this.#objectUrl, "GET")) as {
      readonly status: {
        readonly conditions?: readonly { readonly type: string; readonly status: string }[];
      };
    };
    const ended = job.status.conditions?.find(({ type }) => type === "Complete" || type === "Failed");
    return ended?.type ?? "not finished";
  }

  async remove(): Promise<void> {
    await send(`${this.#server}/api/v1/namespaces/${this.#namespace}`, "DELETE");
  }
}
