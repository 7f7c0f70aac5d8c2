/**
 * Finds what Flux and Argo CD deploy from a repository, wherever their objects are.
 *
 * A chart or an overlay alone does not show how it is deployed, because its deployer can add values or patches. For example,
 * charts/web has three replicas, and the HelmRelease in clusters/production sets one.
 */
import { posix } from "node:path";
import { isDeepEqual, valueAt } from "../base/units/plain-data.js";
import { isKustomization } from "../kube/read/unrendered-sources.js";
import { deployersIn } from "./deployers/registry.js";
import { valuesFilesIn } from "./discovery/chart-roots.js";
import { type Scan, scan } from "./discovery/scan.js";
import { sourceFolder } from "./environments.js";
import { rootOf } from "./fixes/verify.js";
import type { GivenSource } from "./given-sources.js";
import type { Checkout } from "./in-memory.js";
import { type RenderedRepository, renderRepository } from "./repository.js";
import type { Deployer, Environment, Release, Source } from "./types.js";

export type DeployedRelease = Release & { readonly deployer: Deployer };

/** Some releases of one environment, and the rendering that they are from. */
export interface EnvironmentPart {
  readonly repository: RenderedRepository;
  readonly environment: Environment;
}

export class Deployments {
  readonly #checkout: Checkout;
  #scanned: Scan | undefined;
  readonly #unnamed: string;

  /** `unnamed` is the environment of the releases that are not named after one. */
  constructor(checkout: Checkout, unnamed: string, scanned?: Scan) {
    this.#checkout = checkout;
    this.#scanned = scanned;
    this.#unnamed = unnamed;
  }

  /** Renders `given` and every source with a deployer. Returns undefined if the repository has no deployer. */
  async search(given: readonly GivenSource[] = []): Promise<RenderedRepository | undefined> {
    const { manifests, accounted } = this.#scan();
    const hasDeployer = [...manifests, ...accounted].some(
      (file) => /\.ya?ml$/.test(file) && deployersIn(this.#checkout.from.readFile(file) ?? "") !== undefined,
    );
    return hasDeployer ? this.#render(given, "deployers") : undefined;
  }

  /**
   * Returns the smallest sources that still render the releases as they are deployed. The entry point of a cluster would
   * bring all its other applications, so it is used only if it changes the releases, or has something that they need. It also
   * tells two environments apart that share the smaller source, so that a fix for one does not change the other.
   */
  async smallestSourcesOf(
    releases: readonly DeployedRelease[],
    found: EnvironmentPart,
  ): Promise<EnvironmentPart[]> {
    const holders = releases.map(({ deployer }) => this.#holderOf(deployer));
    const distinct = new Map(holders.map((source) => [sourceFolder(source), source]));
    const repositories = await Promise.all(
      [...distinct.values()].map((source) => this.#render([{ source, paths: [] }], false)),
    );
    const parts = repositories.flatMap((repository) =>
      repository.environments
        .filter((environment) => releases.some((release) => hasRelease(environment, release)))
        .slice(0, 1)
        .map((environment) => ({ repository, environment })),
    );
    const isShared = found.repository.environments
      .flatMap((environment) => (environment === found.environment ? [] : environment.releases))
      .some(({ deployer }) => deployer && distinct.has(sourceFolder(this.#holderOf(deployer))));
    const isComplete = releases.every((release) =>
      parts.some(({ environment }) => hasRelease(environment, release)),
    );
    if (isComplete && !isShared) return parts;
    const roots = releases.map(rootOf);
    const belowRoots = found.environment.releases.filter((release) => roots.includes(rootOf(release)));
    return [{ ...found, environment: { ...found.environment, releases: belowRoots } }];
  }

  /** An overlay may patch the deployer, and its file may also serve other overlays. */
  #holderOf({ parent: { source }, file }: Deployer): Source {
    if (source.kind === "chart") return source;
    return source.kind === "kustomization" && this.#checkout.from.list(source.folder)?.some(isKustomization)
      ? { kind: "kustomization", folder: source.folder }
      : { kind: "manifests", files: [file] };
  }

  #scan(): Scan {
    this.#scanned ??= scan([this.#checkout.root], this.#checkout.from);
    return this.#scanned;
  }

  #render(given: readonly GivenSource[], searches: false | "deployers"): Promise<RenderedRepository> {
    const checkout = this.#checkout;
    return renderRepository({
      checkout,
      scanned: this.#scan(),
      folders: [checkout.root],
      inputs: [checkout.root],
      given,
      searches,
      name: this.#unnamed,
      render: checkout.render,
      accountsForAll: false,
      dividesEnvironments: false,
      isProductionChosen: true,
      isForScenario: true,
    });
  }
}

/** Whether a deployer renders the release from the same chart or overlay. */
export function isDeploymentOf(release: Release, source: Source): release is DeployedRelease {
  return (
    release.deployer !== undefined &&
    release.source.kind === source.kind &&
    posix.relative(sourceFolder(release.source), sourceFolder(source)) === ""
  );
}

/** Whether the deployer changes more than the names and the namespace of the chart or overlay that `alone` renders. */
export function isChangedByDeployer({ source, documents }: Release, alone: Release): boolean {
  if (source.kind !== "chart") {
    const specsOf = (all: Release["documents"]) => all.map(({ data }) => valueAt(data, ["spec"]));
    return !isDeepEqual(specsOf(documents), specsOf(alone.documents));
  }
  const filesOf = (chart: Source): string[] =>
    valuesFilesIn(chart)
      .map((file) => posix.relative(sourceFolder(source), file))
      .filter((file) => file !== "values.yaml");
  const hasOwnValues = source.values.some(
    (layer) => layer.type !== "file" && (layer.type !== "inline" || Object.keys(layer.data).length > 0),
  );
  return (
    hasOwnValues || source.overrides !== undefined || !isDeepEqual(filesOf(source), filesOf(alone.source))
  );
}

function hasRelease({ releases }: Environment, wanted: DeployedRelease): boolean {
  const contentOf = ({ deployer, documents, gaps, failure }: Release) => [
    deployer?.name,
    documents.map(({ data }) => data),
    gaps.length,
    failure,
  ];
  return releases.some((release) => isDeepEqual(contentOf(release), contentOf(wanted)));
}
