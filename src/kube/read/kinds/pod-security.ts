/**
 * The Pod Security level that a pod meets (Pod Security Standards; policies of k8s.io/pod-security-admission). Sysctls,
 * SELinux, AppArmor and procMount are not looked at. Mistakes in the fields are told by those who read them.
 */
import type { PodSecurity } from "../../api/objects.js";

/** What containers may add at the level baseline (check_capabilities_baseline.go). */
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
/** Kinds of volume at the level restricted (check_restrictedVolumes.go). */
const RESTRICTED_VOLUMES: readonly string[] = [
  "configMap",
  "csi",
  "downwardAPI",
  "emptyDir",
  "ephemeral",
  "persistentVolumeClaim",
  "projected",
  "secret",
];
const CONFINED: readonly unknown[] = ["RuntimeDefault", "Localhost"];

/** Undefined: baseline, as of a pod that says nothing of its own security. */
export function podSecurityOf(spec: unknown): PodSecurity | undefined {
  const containers = [...listAt(spec, "initContainers"), ...listAt(spec, "containers")];
  const privileged = breaksBaseline(spec, containers);
  if (privileged !== undefined) return { level: "privileged", because: privileged };
  if ([spec, ...containers].every((one) => at(one, "securityContext") === undefined)) return undefined;
  const baseline = breaksRestricted(spec, containers);
  return baseline === undefined ? { level: "restricted" } : { level: "baseline", because: baseline };
}

function breaksBaseline(spec: unknown, containers: readonly unknown[]): string | undefined {
  for (const name of ["hostNetwork", "hostPID", "hostIPC"]) if (at(spec, name) === true) return name;
  if (listAt(spec, "volumes").some((volume) => at(volume, "hostPath") !== undefined))
    return "a hostPath volume";
  for (const container of containers) {
    const context = at(container, "securityContext");
    if (at(context, "privileged") === true) return "a privileged container";
    const added = listAt(at(context, "capabilities"), "add");
    const beyond = added.find((one) => !BASELINE_CAPABILITIES.includes(one));
    if (beyond !== undefined) return `the capability ${String(beyond)}`;
    if (listAt(container, "ports").some((port) => Number(at(port, "hostPort") ?? 0) > 0)) return "a hostPort";
  }
  const unconfined = [spec, ...containers].some((one) => profileOf(one) === "Unconfined");
  return unconfined ? "seccompProfile Unconfined" : undefined;
}

function breaksRestricted(spec: unknown, containers: readonly unknown[]): string | undefined {
  const kinds = listAt(spec, "volumes").flatMap((volume) => Object.keys(Object(volume)));
  const other = kinds.find((kind) => kind !== "name" && !RESTRICTED_VOLUMES.includes(kind));
  if (other !== undefined) return `a volume of kind ${other}`;
  for (const container of containers) {
    const context = at(container, "securityContext");
    const either = (name: string): unknown => at(context, name) ?? at(at(spec, "securityContext"), name);
    if (at(context, "allowPrivilegeEscalation") !== false) return "allowPrivilegeEscalation is not false";
    const capabilities = at(context, "capabilities");
    if (!listAt(capabilities, "drop").includes("ALL")) return "capabilities.drop has not ALL";
    const added = listAt(capabilities, "add").find((one) => one !== "NET_BIND_SERVICE");
    if (added !== undefined) return `the capability ${String(added)}`;
    if (either("runAsNonRoot") !== true) return "runAsNonRoot is not true";
    if (either("runAsUser") === 0) return "runAsUser is 0";
    if (!CONFINED.includes(profileOf(container) ?? profileOf(spec))) {
      return "seccompProfile is neither RuntimeDefault nor Localhost";
    }
  }
  return undefined;
}

function profileOf(one: unknown): unknown {
  return at(at(at(one, "securityContext"), "seccompProfile"), "type");
}

/** The member of a mapping; undefined where there is none, null included. */
function at(value: unknown, key: string): unknown {
  if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
  return (value as Readonly<Record<string, unknown>>)[key] ?? undefined;
}

function listAt(value: unknown, key: string): readonly unknown[] {
  const list = at(value, key);
  return Array.isArray(list) ? list : [];
}
