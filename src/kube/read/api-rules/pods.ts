/**
 * Validation of pods, containers and volumes (ValidatePodSpec in pkg/apis/core/validation, and the functions
 * that it calls).
 */
import type { Field } from "../field.ts";
import {
  ADDRESS,
  DNS_LABEL,
  DNS_SUBDOMAIN,
  expectFormat,
  expectKeys,
  expectPortName,
  LABEL_VALUE,
  PORT_NAME_FORMAT,
  QUALIFIED_NAME,
} from "./names.ts";
import {
  expectAtLeast,
  expectOneOf,
  expectPresent,
  expectUnique,
  itemsOf,
  numberOf,
  presentKeys,
  type Rules,
  textOf,
} from "./rule.ts";

const ID = { min: 0, max: 2 ** 31 - 1 } as const;
const PORT = { min: 1, max: 65_535 } as const;
const MODE_MAX = 0o777;
const PROBES = ["livenessProbe", "readinessProbe", "startupProbe"] as const;
const PROBE_HANDLERS = ["exec", "httpGet", "tcpSocket", "grpc"];
const TERMINATION_GRACE_PERIOD_SECONDS = 30;
const HOST_PATH_TYPES = [
  "BlockDevice",
  "CharDevice",
  "Directory",
  "DirectoryOrCreate",
  "File",
  "FileOrCreate",
  "Socket",
];

export const POD_RULES: Rules = {
  PodSpec: checkPodSpec,
  Container: checkContainer,
  ContainerPort: (port) => expectFormat(port.at("name"), PORT_NAME_FORMAT),
  EnvVar: (variable) => expectPresent(variable.at("name"), "the name of the variable"),
  VolumeMount: (mount) => {
    expectPresent(mount.at("name"), "the name of a volume");
    expectPresent(mount.at("mountPath"), "a path in the container");
  },
  Probe: (probe) => {
    // A second handler changes nothing, because the simulation does not run handlers.
    const hasHandler = PROBE_HANDLERS.some((handler) => probe.at(handler).present);
    expectOneOf(hasHandler ? probe.tolerant() : probe, PROBE_HANDLERS, "a handler");
  },
  LifecycleHandler: (handler) => expectOneOf(handler, ["exec", "httpGet", "tcpSocket", "sleep"], "a handler"),
  ExecAction: (exec) => expectPresent(exec.at("command"), "a command"),
  HTTPGetAction: (get) => checkPort(get.at("port")),
  TCPSocketAction: (socket) => checkPort(socket.at("port")),
  SecurityContext: (context) => {
    checkIds(context);
    const escalation = context.at("allowPrivilegeEscalation");
    if (escalation.value === false && context.at("privileged").value === true)
      escalation.problem("must not be false when privileged is true");
  },
  PodSecurityContext: checkIds,
  HostAlias: (alias) => {
    expectPresent(alias.at("ip"), "an IP address");
    expectFormat(alias.at("ip"), ADDRESS);
  },
  EnvFromSource: (source) => expectOneOf(source, ["configMapRef", "secretRef"], "a source"),
  // A chart leaves these names empty if a value is not set.
  ConfigMapEnvSource: (source) => expectPresent(source.at("name"), "the name of a ConfigMap"),
  SecretEnvSource: (source) => expectPresent(source.at("name"), "the name of a Secret"),
  ConfigMapKeySelector: (selector) => checkKeySelector(selector, "ConfigMap"),
  SecretKeySelector: (selector) => checkKeySelector(selector, "Secret"),
  SeccompProfile: checkProfile,
  AppArmorProfile: checkProfile,
  PodOS: (os) => os.at("name").oneOf(["linux", "windows"], "linux"),
  Volume: checkVolume,
  HostPathVolumeSource: (source) => {
    expectPresent(source.at("path"), "a path on the node");
    if (textOf(source.at("type")) !== "") source.at("type").oneOf(HOST_PATH_TYPES);
  },
  ConfigMapVolumeSource: checkMode,
  SecretVolumeSource: checkMode,
  ProjectedVolumeSource: checkMode,
};

function checkKeySelector(selector: Field, kind: string): void {
  expectPresent(selector.at("name"), `the name of a ${kind}`);
  expectPresent(selector.at("key"), `a key of the ${kind}`);
}

function checkProfile(profile: Field): void {
  expectPresent(profile.at("type"), "RuntimeDefault, Unconfined or Localhost");
  if (profile.at("type").value === "Localhost")
    expectPresent(profile.at("localhostProfile"), "the name of a profile on the node");
}

function checkPodSpec(spec: Field, object: Field): void {
  if (itemsOf(spec.at("ephemeralContainers")).length > 0)
    spec
      .at("ephemeralContainers")
      .problem("not allowed, because ephemeral containers can only be added to a running pod", {
        hideValue: true,
      });
  if (spec.at("dnsPolicy").value === "None")
    expectPresent(spec.at("dnsConfig"), "a dnsConfig with dnsPolicy: None");
  const containers = itemsOf(spec.at("containers"));
  const initContainers = itemsOf(spec.at("initContainers"));
  const all = [...containers, ...initContainers];
  expectUnique(
    all.map((container) => container.at("name")),
    "container name",
  );
  for (const container of initContainers) checkInitContainer(container);
  checkHostPorts(containers);
  checkVolumes(spec, all, object);
  checkSleeps(spec, all);
  expectKeys(spec.at("nodeSelector"), QUALIFIED_NAME);
  for (const [, value] of spec.at("nodeSelector").entries()) expectFormat(value, LABEL_VALUE);
  for (const name of ["nodeName", "serviceAccountName", "serviceAccount"])
    expectFormat(spec.at(name), DNS_SUBDOMAIN);
  for (const name of ["hostname", "subdomain"]) expectFormat(spec.at(name), DNS_LABEL);
  const gates = itemsOf(spec.at("schedulingGates"));
  expectUnique(
    gates.map((gate) => gate.at("name")),
    "scheduling gate",
  );
  for (const gate of gates) {
    expectPresent(gate.at("name"), "a name");
    expectFormat(gate.at("name"), QUALIFIED_NAME);
  }
  if (gates.length > 0 && textOf(spec.at("nodeName")) !== "")
    spec.at("nodeName").problem("not allowed in a pod with schedulingGates");
  checkDeadline(spec.at("activeDeadlineSeconds"), textOf(object.at("kind")));
}

const KINDS_WITH_DEADLINE = ["Pod", "Job", "CronJob"];

function checkDeadline(field: Field, kind: string): void {
  if (!field.present) return;
  if (!KINDS_WITH_DEADLINE.includes(kind))
    field.problem(`not allowed in a ${kind}, whose pods run indefinitely`);
  else expectAtLeast(field, 1);
}

/**
 * Reports probes and lifecycle hooks in an init container that is not a sidecar. The API server rejects them,
 * because such a container exits before the regular containers start.
 */
function checkInitContainer(container: Field): void {
  if (container.at("restartPolicy").value === "Always") return;
  for (const name of [...PROBES, "lifecycle"]) {
    if (container.at(name).present)
      container
        .at(name)
        .tolerant()
        .problem("not allowed in an init container without restartPolicy: Always", { hideValue: true });
  }
}

function checkContainer(container: Field): void {
  expectPresent(container.at("name"), "a name");
  expectFormat(container.at("name").tolerant(), DNS_LABEL);
  if (/^\s|\s$/.test(textOf(container.at("image"))))
    container.at("image").problem("expected an image without spaces around it");
  expectUnique(
    itemsOf(container.at("ports")).map((port) => port.at("name")),
    "port name",
  );
  for (const name of ["livenessProbe", "startupProbe"]) {
    const threshold = container.in(name, "successThreshold").tolerant();
    if (numberOf(threshold) > 1) threshold.problem(`expected 1 in a ${name}`);
  }
  const grace = container.in("readinessProbe", "terminationGracePeriodSeconds").tolerant();
  if (grace.present) grace.problem("not allowed in a readinessProbe, which never terminates a container");
}

/** Reports a host port that the containers of a pod use more than once with the same protocol and host IP. */
function checkHostPorts(containers: readonly Field[]): void {
  const ports = containers.flatMap((container) => itemsOf(container.at("ports")));
  const given = ports.filter((port) => numberOf(port.at("hostPort")) > 0);
  const keys = new Map(
    given.map((port) => {
      const protocol = textOf(port.at("protocol")) || "TCP";
      return [
        port.at("hostPort").tolerant(),
        `${protocol}/${textOf(port.at("hostIP"))}/${port.at("hostPort").value}`,
      ];
    }),
  );
  expectUnique([...keys.keys()], "host port", (field) => keys.get(field) ?? "");
}

function checkPort(port: Field): void {
  expectPresent(port, "a port number or name");
  if (typeof port.value === "string") expectPortName(port);
  else port.optionalInteger(PORT);
}

function checkIds(context: Field): void {
  for (const name of ["runAsUser", "runAsGroup", "fsGroup"]) context.at(name).optionalInteger(ID);
}

function checkMode(source: Field): void {
  const mode = source.at("defaultMode");
  if (numberOf(mode) > MODE_MAX || numberOf(mode) < 0)
    mode.problem("expected a file mode from 0 to 0777 (without a leading 0, the number is decimal)");
}

function checkVolume(volume: Field, object: Field): void {
  expectPresent(volume.at("name"), "a name");
  expectFormat(volume.at("name"), DNS_LABEL);
  const kinds = presentKeys(volume).filter((key) => key !== "name");
  // It is unclear whether a volume with a claim and a second source is persistent.
  if (kinds.length > 1 && kinds.includes("persistentVolumeClaim"))
    volume.problem(`expected a volume of one kind, found ${kinds.join(" and ")}`, { hideValue: true });
  else expectOneOf(volume, kinds, "a volume", false);
  const claim = volume.at("persistentVolumeClaim");
  // A StatefulSet's claim template replaces the volume of the same name before the API server validates the pod.
  const isReplaced = claimTemplateNames(object).some((name) => textOf(name) === textOf(volume.at("name")));
  if (claim.present && !isReplaced) expectPresent(claim.at("claimName"), "the name of a claim");
}

function claimTemplateNames(object: Field): Field[] {
  return itemsOf(object.in("spec", "volumeClaimTemplates")).map((claim) => claim.in("metadata", "name"));
}

/**
 * Checks that volume names and mount paths are unique, and that each mount refers to a volume of the pod. The
 * volumeClaimTemplates of a StatefulSet also count as volumes.
 */
function checkVolumes(spec: Field, containers: readonly Field[], object: Field): void {
  const volumes = itemsOf(spec.at("volumes")).map((volume) => volume.at("name"));
  expectUnique(volumes, "volume name");
  const known = new Set([...volumes, ...claimTemplateNames(object)].map(textOf));
  for (const container of containers) {
    const mounts = itemsOf(container.at("volumeMounts"));
    for (const mount of mounts) {
      const name = mount.at("name");
      if (textOf(name) !== "" && !known.has(textOf(name)))
        name.problem("expected the name of one of the pod's volumes");
    }
    expectUnique(
      mounts.map((mount) => mount.at("mountPath")),
      "path in the container",
    );
  }
}

function checkSleeps(spec: Field, containers: readonly Field[]): void {
  const grace = numberOf(spec.at("terminationGracePeriodSeconds"), TERMINATION_GRACE_PERIOD_SECONDS);
  for (const container of containers) {
    const seconds = container.in("lifecycle", "preStop", "sleep", "seconds");
    if (seconds.present && numberOf(seconds) > grace)
      seconds.problem(`expected at most the pod's terminationGracePeriodSeconds, which is ${grace}`);
  }
}
