/**
 * Determines the strictest level of the Pod Security Standards that a pod meets, following
 * k8s.io/pod-security-admission at version 1.35. The former annotations for AppArmor are not checked. Invalid fields are
 * reported by other readers.
 */
import type { PodSecurity } from "../../api/security.ts";

/** The capabilities that a container may add at the baseline level (check_capabilities_baseline.go). */
const BASELINE_CAPABILITIES: readonly unknown[] = [
  "AUDIT_WRITE",
  "CHOWN",
  "DAC_OVERRIDE",
  "FOWNER",
  "FSETID",
  "KILL",
  "MKNOD",
  "NET_BIND_SERVICE",
  "SETFCAP",
  "SETGID",
  "SETPCAP",
  "SETUID",
  "SYS_CHROOT",
];
/** The volume types that the restricted level allows (check_restrictedVolumes.go). */
const RESTRICTED_VOLUMES: readonly string[] = [
  "configMap",
  "csi",
  "downwardAPI",
  "emptyDir",
  "ephemeral",
  "image",
  "persistentVolumeClaim",
  "projected",
  "secret",
];
/** check_sysctls.go, including the last two, which 1.37 adds. */
const SAFE_SYSCTLS: readonly unknown[] = [
  "kernel.shm_rmid_forced",
  ...["ip_local_port_range", "ip_local_reserved_ports", "ip_unprivileged_port_start", "ping_group_range"]
    .concat("tcp_syncookies", "tcp_fin_timeout", "tcp_rmem", "tcp_wmem")
    .concat("tcp_keepalive_time", "tcp_keepalive_intvl", "tcp_keepalive_probes")
    .concat("tcp_slow_start_after_idle", "tcp_notsent_lowat")
    .map((name) => `net.ipv4.${name}`),
];
/** check_seLinuxOptions.go */
const SELINUX_TYPES: readonly unknown[] = [
  "",
  "container_t",
  "container_init_t",
  "container_kvm_t",
  "container_engine_t",
];
/** Kubernetes 1.34 added check_hostProbesAndhostLifecycle.go. */
const HOST_CHECK_MINOR = 34;
const CONFINED_PROFILES: readonly unknown[] = ["RuntimeDefault", "Localhost"];

/**
 * Returns the strictest Pod Security level that a pod spec meets. Returns undefined if the pod meets the
 * baseline level and has no securityContext at all.
 */
export function podSecurityOf(spec: unknown): PodSecurity | undefined {
  const containers = [...listAt(spec, "initContainers"), ...listAt(spec, "containers")];
  const privileged = baselineViolation(spec, containers);
  if (privileged !== undefined) return { level: "privileged", because: privileged };
  const baseline = restrictedViolation(spec, containers);
  const security: PodSecurity =
    baseline === undefined ? { level: "restricted" } : { level: "baseline", because: baseline };
  if (containers.flatMap(handlersOf).some(namesHost)) {
    const formerly = { beforeMinor: HOST_CHECK_MINOR, security };
    return { level: "privileged", because: "a probe or lifecycle hook with a host", formerly };
  }
  return [spec, ...containers].some((item) => at(item, "securityContext") !== undefined)
    ? security
    : undefined;
}

function baselineViolation(spec: unknown, containers: readonly unknown[]): string | undefined {
  for (const name of ["hostNetwork", "hostPID", "hostIPC"]) if (at(spec, name) === true) return name;
  if (listAt(spec, "volumes").some((volume) => at(volume, "hostPath") !== undefined))
    return "a hostPath volume";
  for (const container of containers) {
    const context = at(container, "securityContext");
    if (at(context, "privileged") === true) return "a privileged container";
    const added = listAt(at(context, "capabilities"), "add");
    const forbidden = added.find((item) => !BASELINE_CAPABILITIES.includes(item));
    if (forbidden !== undefined) return `the capability ${String(forbidden)}`;
    if (listAt(container, "ports").some((port) => Number(at(port, "hostPort") ?? 0) > 0)) return "a hostPort";
    if (at(context, "procMount") === "Unmasked" && at(spec, "hostUsers") !== false)
      return "procMount Unmasked";
  }
  return [spec, ...containers].map((item) => contextViolation(at(item, "securityContext"))).find(Boolean);
}

/** The baseline's checks of the security context of a pod or of a container. */
function contextViolation(context: unknown): string | undefined {
  for (const name of ["seccompProfile", "appArmorProfile"])
    if (at(at(context, name), "type") === "Unconfined") return `${name} Unconfined`;
  if (at(at(context, "windowsOptions"), "hostProcess") === true) return "a Windows host process";
  const unsafe = listAt(context, "sysctls").find((sysctl) => !SAFE_SYSCTLS.includes(at(sysctl, "name")));
  if (unsafe !== undefined) return `the sysctl ${String(at(unsafe, "name"))}`;
  const [type, user, role] = ["type", "user", "role"].map(
    (key) => at(at(context, "seLinuxOptions"), key) ?? "",
  );
  return SELINUX_TYPES.includes(type) && user === "" && role === "" ? undefined : "custom seLinuxOptions";
}

function restrictedViolation(spec: unknown, containers: readonly unknown[]): string | undefined {
  const kinds = listAt(spec, "volumes").flatMap((volume) =>
    Object.keys(Object(volume)).filter((key) => at(volume, key) !== undefined),
  );
  const other = kinds.find((kind) => kind !== "name" && !RESTRICTED_VOLUMES.includes(kind));
  if (other !== undefined) return `a volume of kind ${other}`;
  const isWindows = at(at(spec, "os"), "name") === "windows";
  for (const container of containers) {
    const context = at(container, "securityContext");
    if (at(context, "procMount") === "Unmasked") return "procMount Unmasked";
    const root = rootViolation(spec, context);
    // The other checks are about Linux, and pass for a Windows pod since 1.25.
    if (isWindows && root === undefined) continue;
    if (isWindows) return root;
    if (at(context, "allowPrivilegeEscalation") !== false) return "allowPrivilegeEscalation is not false";
    const capabilities = at(context, "capabilities");
    if (!listAt(capabilities, "drop").includes("ALL")) return "capabilities.drop does not include ALL";
    const added = listAt(capabilities, "add").find((item) => item !== "NET_BIND_SERVICE");
    if (added !== undefined) return `the capability ${String(added)}`;
    if (root !== undefined) return root;
    if (!CONFINED_PROFILES.includes(profileOf(container) ?? profileOf(spec))) {
      return "seccompProfile is neither RuntimeDefault nor Localhost";
    }
  }
  return undefined;
}

/**
 * A forbidden value in the pod's security context counts even if the container overrides it. A pod in its own user
 * namespace may run as root (check_runAsNonRoot.go, check_runAsUser.go).
 */
function rootViolation(spec: unknown, context: unknown): string | undefined {
  if (at(spec, "hostUsers") === false) return undefined;
  const contexts = [at(spec, "securityContext"), context];
  const nonRoot = contexts.map((one) => at(one, "runAsNonRoot"));
  if (nonRoot.includes(false) || !nonRoot.includes(true)) return "runAsNonRoot is not true";
  return contexts.some((one) => at(one, "runAsUser") === 0) ? "runAsUser is 0" : undefined;
}

function handlersOf(container: unknown): unknown[] {
  const probes = ["livenessProbe", "readinessProbe", "startupProbe"].map((name) => at(container, name));
  return [...probes, ...["postStart", "preStop"].map((name) => at(at(container, "lifecycle"), name))];
}

function namesHost(handler: unknown): boolean {
  return ["httpGet", "tcpSocket"].some((kind) => (at(at(handler, kind), "host") ?? "") !== "");
}

function profileOf(item: unknown): unknown {
  return at(at(at(item, "securityContext"), "seccompProfile"), "type");
}

/** Returns the member of a mapping, or undefined if it is missing or null. */
function at(value: unknown, key: string): unknown {
  if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
  return (value as Readonly<Record<string, unknown>>)[key] ?? undefined;
}

function listAt(value: unknown, key: string): readonly unknown[] {
  const list = at(value, key);
  return Array.isArray(list) ? list : [];
}
