/** Finds the add-ons in the cluster that a workload's pods need in order to start, or to read their files. */

import { nameText } from "../../base/words.ts";
import type { ClaimSpec } from "../../kube/api/storage.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import type { Field } from "../../kube/read/field.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { ALL_SIGNS, type SecretServerSigns } from "../applications/signs.ts";
import type { CompiledInput } from "./compiled-input.ts";
import { type Host, type HostReference, podsHost, referencesTo } from "./hosts.ts";
import { manifestsOf, nameIn, textIn } from "./manifests.ts";
import { runs } from "./roles.ts";
import { nameOf } from "./service-graph.ts";

export function registries({ graph, resolve }: CompiledInput): HostReference[] {
  return graph.running.flatMap((workload) => {
    const { containers, initContainers } = workload.template.spec;
    // The first part of an image's name is a host only if it has a dot or a port.
    const hosts = [...containers, ...initContainers]
      .filter(({ imagePullPolicy }) => imagePullPolicy !== "Never")
      .flatMap(({ image }) => /^[^/]*[.:][^/]*(?=\/)/.exec(image)?.[0] ?? []);
    return forStart(
      workload,
      "registry",
      [...new Set(hosts)].flatMap(resolve),
      "the registry from which they pull their image",
    );
  });
}

/** An injected init container, and the mount of a Secrets Store CSI volume, wait until the server answers. */
export function secretStores(input: CompiledInput): HostReference[] {
  return ALL_SIGNS.flatMap(({ secretServer }) => (secretServer ? usersOf(secretServer, input) : []));
}

function usersOf(
  { image, provider, injectedAddress }: SecretServerSigns,
  input: CompiledInput,
): HostReference[] {
  const { graph, rawManifests, resolve } = input;
  const servers = podsHost(graph.running.filter((workload) => runs(workload, image)).map(subjectOf));
  const serverAt = (address: string): Host[] => (address === "" ? servers : resolve(address));
  const classes = manifestsOf(rawManifests, "SecretProviderClass").filter(
    (manifest) => textIn(manifest, "spec", "provider") === provider.name,
  );
  return graph.running.flatMap((workload) => {
    const injected = injectedAddress(workload.template.annotations);
    const names = volumesOf(workload, input).map((volume) =>
      textIn(volume, "csi", "volumeAttributes", "secretProviderClass"),
    );
    const mounted = classes
      .filter((one) => names.includes(nameIn(one)))
      .flatMap((manifest) => serverAt(textIn(manifest, "spec", "parameters", provider.addressParameter)));
    return forStart(
      workload,
      "secrets",
      [...mounted, ...(injected === undefined ? [] : serverAt(injected))],
      "which has their secrets",
    );
  });
}

export function storageServers(input: CompiledInput): HostReference[] {
  const { graph, resolve } = input;
  const sourcesOf = volumeSources(input);
  const provisioners = nfsProvisioners(input);
  const attachers = graph.running
    .filter(({ template }) =>
      template.spec.containers.some(({ image }) => /(?:csi|external)-attacher/.test(image)),
    )
    .map(subjectOf);
  return graph.running.flatMap((workload) => {
    const [of, sources] = [subjectOf(workload), sourcesOf(workload)];
    const drivers = sources.map((one) => textIn(one, "provisioner") || textIn(one, "csi", "driver"));
    const addresses = [...sources, ...volumesOf(workload, input)].map(serverIn);
    const servers = [...addresses.flatMap(resolve), ...drivers.flatMap((one) => provisioners.get(one) ?? [])];
    const isAttached = drivers.some(isAttachedByCsi);
    return [
      ...referencesTo(servers, {
        referrer: `${of} fileServer`,
        users: [of],
        claim: `${nameText(of)} serves`,
        role: "the file server of its volume",
      }),
      ...forStart(
        workload,
        "attacher",
        podsHost(isAttached ? attachers : []),
        "the CSI controller that attaches their volumes",
      ),
    ];
  });
}

export function targetRegistration({ model, graph }: CompiledInput): HostReference[] {
  const balancer = model.network.entryPoints?.find((one) => one.kind === "cloudLoadBalancer");
  const hosts = podsHost(
    graph.running.filter((one) => runs(one, /aws-load-balancer-controller/)).map(subjectOf),
  );
  return [...graph.backends]
    .filter(([service]) => balancer?.services[nameOf(service)]?.targets === "pods")
    .flatMap(([, workloads]) =>
      workloads.flatMap((workload) =>
        forStart(workload, "registration", hosts, "which registers them with the load balancer"),
      ),
    );
}

/** `need` tells the references of one workload apart. */
function forStart(
  workload: WorkloadObject,
  need: string,
  hosts: readonly Host[],
  role: string,
): HostReference[] {
  const of = subjectOf(workload);
  return referencesTo(hosts, {
    referrer: `${of} ${need}`,
    users: [of],
    isForStart: true,
    claim: `new pods of ${nameText(of)} start serving`,
    role,
  });
}

function volumesOf(workload: WorkloadObject, { configuration }: CompiledInput): Field[] {
  const manifest = configuration.manifestOf(workload);
  return manifest ? itemsOf(manifest.in("spec", "template", "spec", "volumes")) : [];
}

/** `source` is a pod's volume, the spec of a PersistentVolume, or a StorageClass. */
function serverIn(source: Field): string {
  return (
    textIn(source, "nfs", "server") ||
    textIn(source, "csi", "volumeAttributes", "server") ||
    textIn(source, "parameters", "server")
  );
}

/** By provisioner: nfs-subdir-external-provisioner names its server, and the Ganesha provisioner is one itself. */
export function nfsProvisioners({ graph, configuration, resolve }: CompiledInput): Map<string, Host[]> {
  const entries = graph.running
    .filter((one) => runs(one, /nfs.*provisioner/))
    .flatMap((one) => {
      const text = configuration.linesOf(one).join("\n");
      const name = /(?:PROVISIONER_NAME|-provisioner)=(\S+)/.exec(text)?.[1];
      const server = /^NFS_SERVER=(.*)/m.exec(text)?.[1];
      return name === undefined
        ? []
        : [[name, server === undefined ? podsHost([subjectOf(one)]) : resolve(server)] as const];
    });
  return new Map(entries);
}

/** Gives for each claim of a workload the spec of its volume, or else its class and the volumes that it can bind. */
function volumeSources({ objects, rawManifests }: CompiledInput): (workload: WorkloadObject) => Field[] {
  const volumes = new Map(
    manifestsOf(rawManifests, "PersistentVolume").map((one) => [nameIn(one), one.at("spec")]),
  );
  const unbound = [...volumes.values()].filter((one) => !one.in("claimRef", "uid").present);
  const classes = manifestsOf(rawManifests, "StorageClass");
  const claims = new Map(
    objects.filter((one) => one.kind === "PersistentVolumeClaim").map((one) => [nameOf(one), one.spec]),
  );
  const defaultClass =
    objects.find((one) => one.kind === "StorageClass" && one.isDefault)?.metadata.name ?? "";
  const sourcesOf = ({ volumeName = "", storageClassName = defaultClass }: ClaimSpec) =>
    volumes.get(volumeName) ?? [
      ...classes.filter((one) => nameIn(one) === storageClassName),
      ...unbound.filter((one) => textIn(one, "storageClassName") === storageClassName),
    ];
  return (workload) =>
    workload.template.spec.volumes
      .flatMap(
        ({ claimName, volumeClaimTemplate }) =>
          volumeClaimTemplate?.spec ?? claims.get(`${workload.metadata.namespace}/${claimName}`) ?? [],
      )
      .flatMap(sourcesOf);
}

function isAttachedByCsi(driver: string): boolean {
  const isCsi =
    driver.includes("csi") ||
    KNOWN_PRODUCTS.storageDrivers.some(({ otherCsiDrivers }) => otherCsiDrivers?.test(driver));
  return isCsi && !/nfs|smb|efs|file/.test(driver);
}
