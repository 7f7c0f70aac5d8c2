/**
 * What the reader needs to know about service meshes. Each supplies it as `mesh` in src/products/NAME/objects.ts.
 *
 * A mesh adds a container to the pods that ask for one. The mechanism is the same for all of them (mesh-proxies.ts), and the
 * product says which pods ask, what the container requests, and how it starts and stops. For example, Linkerd injects
 * `linkerd-proxy` into a pod with the annotation `linkerd.io/inject: enabled`, and that proxy exits at once on SIGTERM.
 */
import type { Micros } from "../../base/units/time.ts";
import type { Probe } from "../api/containers.ts";
import type { Injectors, MeshObject, ProxyLifecycle } from "../api/meshes.ts";
import type { Labels, ObjectMeta } from "../api/metadata.ts";
import type { KubernetesObject } from "../api/objects.ts";
import type { PodTemplate } from "../api/pods.ts";
import type { Field } from "./field.ts";

export interface ProductMesh {
  /** If a pod asks for several proxies, it gets the one with the lowest rank. Warnings follow this order too. */
  readonly rank: number;
  /** The domain of its labels, annotations and API groups. A custom resource in it gets a warning, unless it is known. */
  readonly domain: string;
  /** Set if its proxy is simulated. It then also needs src/products/NAME/mesh.ts, with the proxy's retries. */
  readonly proxy?: Mesh;
  readonly sidecar?: PlainSidecar;
  /** Set if the mesh, or one of its modes, is not simulated. */
  readonly unsimulated?: UnsimulatedMesh;
  /** Set if its proxies route by VirtualServices and DestinationRules. Only one mesh may have it. */
  readonly routing?: MeshRouting;
  /** Returns the routing settings that an object without pods has although they are not simulated. */
  routingNotes?(kind: KubernetesObject["kind"], object: Field): Note[];
  /** The objects that it creates in every namespace, such as `ConfigMap root-cert`. A pod can use them without a manifest. */
  readonly namespaceObjects?: readonly string[];
}

/** A field with its warning. */
export type Note = readonly [field: Field, message: string];

export type NamespaceMeta = Pick<ObjectMeta, "name" | "labels" | "annotations">;

type Amounts = Readonly<Record<"requests" | "limits", Readonly<Record<string, string>>>>;

export interface InjectedSidecar {
  /** The name of the product, as messages show it. */
  readonly name: string;
  /** The name of the injected container. */
  readonly container: string;
  readonly image: string;
  readonly resources: Amounts;
  /** The annotations that override `resources`. One of them replaces all defaults. */
  readonly resourceAnnotations: Amounts;
}

/** A regular container that does not intercept the requests to a Service. A pod can have it besides a proxy. */
export interface PlainSidecar extends InjectedSidecar {
  isRequested(annotations: Labels): boolean;
}

/** A mesh whose proxy is simulated. */
export interface Mesh extends InjectedSidecar {
  /** Its webhook skips the pods of these namespaces. */
  readonly ignoredNamespaces: readonly string[];
  /** Whether the webhook injects the proxy into a pod of another namespace. */
  injects(pod: PodTemplate, namespace: NamespaceMeta): boolean;
  /** If the manifests lack a pod's Namespace, it is assumed to have these labels. */
  impliedNamespaceLabels?(pod: PodTemplate): Labels;
  /** Set if the annotations of a namespace configure the proxies of its pods. */
  readonly inheritsNamespaceAnnotations?: true;
  /** The annotations that choose between a native sidecar and a regular container, the strongest first. */
  readonly nativeAnnotations: readonly string[];
  /** Matches the images of a control plane from before native sidecars became the default. */
  readonly oldControlPlane: RegExp;
  /** The release that made them the default. */
  readonly nativeSince: string;
  /** Set if it injects native sidecars only while every kubelet has at least this minor version. */
  readonly nativeKubeletMinor?: number;
  /** How a proxy that is a regular container starts and stops. `preStopUs` is the sleep in its preStop hook. */
  lifecycle(annotations: Labels, preStopUs: Micros): ProxyLifecycle;
  /** The setting that changes how long such a proxy accepts requests after SIGTERM. */
  readonly drainSetting: string;
  /** The probe that the webhook gives a gateway, whose only container is a placeholder for the proxy. */
  readonly gatewayReadiness: Probe;
  /** For the annotations that `lifecycle` reads. Those in `resourceAnnotations` are checked anyway. */
  readonly annotationChecks: readonly AnnotationCheck[];
}

export interface AnnotationCheck {
  readonly key: string;
  isValid(text: string): boolean;
  /** What a valid value is, after "expected". */
  readonly expected: string;
}

export interface UnsimulatedMesh {
  /** The subject of "is not simulated". */
  readonly name: string;
  /** The label or annotation of a namespace or pod that switches it on or off. */
  readonly key: string;
  /** The name of the injected container, which the pods of a snapshot have. */
  readonly proxy?: string;
  /** Set if its sidecar is simulated, and routes only the calls that the pod hands to it. */
  readonly routesOnlyCalls?: true;
}

export interface MeshRouting {
  /** The API group of both kinds. */
  readonly group: string;
  readonly readers: Readonly<Record<MeshObject["kind"], (object: Field) => MeshObject>>;
  /** The fields that `readers` and `routingNotes` read and a reduced copy must keep, in the form of reduce/allowed-fields.ts. */
  readonly fields: {
    /** Lines of names, separated by spaces. */
    readonly open: readonly string[];
    /** The fields that keep only the members that are named. Without any, only their presence is kept. */
    readonly closed: Readonly<Record<string, string>>;
  };
}

export class KnownMeshes {
  /** In ascending rank, like the other lists. */
  readonly all: readonly ProductMesh[];
  readonly simulated: readonly Mesh[];
  readonly plainSidecars: readonly PlainSidecar[];
  readonly unsimulated: readonly UnsimulatedMesh[];
  /** The proxies and the plain sidecars. */
  readonly sidecars: readonly InjectedSidecar[];
  readonly injectors: Injectors;
  readonly routing: MeshRouting | undefined;

  constructor(meshes: readonly ProductMesh[]) {
    this.all = meshes.toSorted((a, b) => a.rank - b.rank);
    this.simulated = this.all.flatMap(({ proxy }) => proxy ?? []);
    this.plainSidecars = this.all.flatMap(({ sidecar }) => sidecar ?? []);
    this.unsimulated = this.all.flatMap(({ unsimulated }) => unsimulated ?? []);
    this.sidecars = [...this.simulated, ...this.plainSidecars];
    const proxies = new Set<InjectedSidecar>(this.simulated);
    this.injectors = new Map(
      this.sidecars.map((sidecar) => [
        sidecar.container,
        { name: sidecar.name, isMeshProxy: proxies.has(sidecar) },
      ]),
    );
    this.routing = this.all.find(({ routing }) => routing)?.routing;
  }
}
