/**
 * Finds the Services that a text addresses. A Service's name alone proves little, because databases, users and
 * images are often named alike. A name therefore counts only where it is written like a host.
 */
import type { Service } from "../../kube/api/services.ts";
import type { Setting } from "../../kube/read/pod-configuration.ts";

export interface Address {
  readonly service: Service;
  /** The name of the setting and the words before the address. It may hold a credential, so it is never shown. */
  readonly context: string;
  /** The line within the setting's text, counted from 0. */
  readonly lineIndex: number;
  /** Set if the host is one pod behind the Service. */
  readonly pod?: string;
}

/** `isClusterName` says that the name has `.svc` in it, so that it cannot be a host outside the cluster. */
export type ServiceLookup = (namespace: string, name: string, isClusterName: boolean) => Service | undefined;

const HOST = /(?<![\w.-])[a-z0-9][a-z0-9.-]*(?![\w])/g;
const NAMESPACE_VARIABLE = /\$[({]\w*(?:NAMESPACE|_NS)[)}]/g;
/** The port and protocol at the start of an SRV record's name. */
const SRV_PREFIX = /_[a-z0-9-]+\._(?:tcp|udp)\./g;
/** The end of a key whose value is a host. */
const HOST_KEY =
  /(?:host(?:_?name)?|addr(?:ess(?:es)?)?|ur[il]|server|endpoint|service|svc|broker|node|seed|upstream|backend|connect|proxy_pass|fastcgi_pass|^-h)s?$/i;
/** How much of the text around a name is examined. */
const CONTEXT_LENGTH = 200;

export function addressesIn(
  { name, text }: Pick<Setting, "name" | "text">,
  namespace: string,
  lookUp: ServiceLookup,
): Address[] {
  return text.split("\n").flatMap((written, lineIndex) => {
    if (isComment(written)) return [];
    const line = written.replace(NAMESPACE_VARIABLE, namespace).replace(SRV_PREFIX, "");
    return [...line.matchAll(HOST)].flatMap(({ 0: host, index }) => {
      const found = resolve(host, namespace, lookUp);
      if (found === undefined) return [];
      const before = line.slice(Math.max(0, index - CONTEXT_LENGTH), index);
      const after = line.slice(index + host.length, index + host.length + CONTEXT_LENGTH);
      const isHost = found.isQualified || isWrittenAsHost(found.service, name, before, after);
      const [first, second] = host.split(".");
      const pod = second === found.service.metadata.name && first !== second ? first : undefined;
      return isHost
        ? [{ service: found.service, context: `${name} ${before}`, lineIndex, ...(pod && { pod }) }]
        : [];
    });
  });
}

export function isComment(line: string): boolean {
  return /^\s*(?:#|;|\/\/\s)/.test(line);
}

/** Resolves `service`, `service.namespace`, `pod.service` and their forms with `.svc`, as cluster DNS does. */
function resolve(
  host: string,
  namespace: string,
  lookUp: ServiceLookup,
): { service: Service; isQualified: boolean } | undefined {
  const labels = host.replace(/\.$/, "").split(".");
  const end = labels.indexOf("svc");
  const parts = end < 0 ? labels : labels.slice(0, end);
  const [last = "", second = ""] = [...parts].reverse();
  if (parts.length > 3) return undefined;
  const inOther = parts.length > 1 ? lookUp(last, second, end >= 0) : undefined;
  const local = end < 0 && parts.length < 3 ? lookUp(namespace, last, false) : undefined;
  const isPodOf = local?.headless === true && /-\d+$/.test(second);
  const service = inOther ?? (parts.length === 1 || isPodOf ? local : undefined);
  return service && { service, isQualified: end >= 0 || isPodOf };
}

function isWrittenAsHost({ ports }: Service, settingName: string, before: string, after: string): boolean {
  // The name is a URL's scheme, its user or password, or part of a path.
  if (/^(?::\/\/|(?::[^\s/@,]*)?@)/.test(after) || /(?<!\/)\/$/.test(before)) return false;
  if (/(?:\/\/|@|@tcp\()$/.test(before)) return true;
  const port = /^:(\d+)(?![\w.])/.exec(after)?.[1];
  // netcat takes the port as another argument, and SQL Server's clients after a comma.
  const anyPort = port ?? /^[ ,](\d+)(?![\w.])/.exec(after)?.[1];
  if (ports.some((one) => String(one.port) === anyPort)) return true;
  if (port === undefined && !/^\s*(?:$|["',;\]}]|\w+=)/.test(after)) return false;
  const key = /([\w.-]+)["']?\s*[:= ][\s"'[]*$/.exec(before)?.[1];
  return HOST_KEY.test(key ?? (/^\s*$|,\s*$/.test(before) ? settingName : ""));
}
