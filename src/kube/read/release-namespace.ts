/**
 * `helm template --namespace` does not add the namespace to the objects, although `helm install` puts them there.
 * Some templates write it and others do not, even within one chart. Reading the latter as `default` would separate
 * Services from their pods and clients from their databases.
 */
import type { Problem } from "../../base/problem.ts";
import { counted } from "../../base/text-table.ts";
import { isMapping, textAt } from "../../base/units/plain-data.ts";
import type { Problems } from "./problems.ts";
import type { YamlDocument } from "./yaml-document.ts";

/** The comment that Helm puts before each manifest. */
const HELM_OUTPUT = /^# Source: \S+\/templates\//m;
/** A chart may put other kinds, such as a ServiceMonitor or a Role, in another namespace on purpose. */
const IN_RELEASE_NAMESPACE = /^(?:Deployment|StatefulSet|DaemonSet|Service)$/;
/** The kinds that run pods, and Services. A scenario can name them, so a change of their namespace gets a warning. */
const WORKLOAD_OR_SERVICE =
  /^(?:Deployment|StatefulSet|DaemonSet|ReplicaSet|ReplicationController|Job|CronJob|Pod|Service)$/;

/** Returns the warning about the first workload or Service that was given the namespace of its release. */
export function releaseNamespaceWarning(problems: Problems): Problem | undefined {
  return problems.list().find(({ isOfReleaseNamespace }) => isOfReleaseNamespace);
}

/** Gives the objects of a Helm release the namespace that its other objects name, if they have none. */
export function withReleaseNamespaces(
  documents: readonly YamlDocument[],
  text: string,
  problems: Problems,
): readonly YamlDocument[] {
  if (!HELM_OUTPUT.test(text)) return documents;
  const releases = Map.groupBy(documents, releaseOf);
  const hasOneRelease = [...releases.keys()].filter((release) => release !== "").length <= 1;
  const changed = new Map<YamlDocument, YamlDocument>();
  for (const members of hasOneRelease ? [documents] : releases.values()) {
    const namespace = onlyNamespaceOf(members);
    const lacking = members.filter((one) => textAt(one.data, "metadata", "namespace") === "");
    if (namespace === undefined || namespace === "default") continue;
    for (const document of lacking) changed.set(document, inNamespace(document, namespace));
    const [first, ...others] = lacking.filter((one) => WORKLOAD_OR_SERVICE.test(textAt(one.data, "kind")));
    if (first === undefined) continue;
    const more = others.length === 0 ? "" : ` and ${counted(others.length, "more object")}`;
    const subject = `${textAt(first.data, "kind")} ${textAt(first.data, "metadata", "name")}${more}`;
    const message = `no namespace is set for ${subject}; using ${namespace}, the namespace of the rest of the Helm release`;
    problems.add({
      file: first.file,
      ...first.positionOf(["metadata"]),
      path: "",
      message,
      isOfReleaseNamespace: true,
      severity: "warning",
      warning: "completedInput",
    });
  }
  return documents.map((document) => changed.get(document) ?? document);
}

function onlyNamespaceOf(documents: readonly YamlDocument[]): string | undefined {
  const written = documents
    .filter(isInReleaseNamespace)
    .map((one) => textAt(one.data, "metadata", "namespace"));
  const [only, other] = new Set(written.filter((name) => name !== "" && name !== "kube-system"));
  return other === undefined ? only : undefined;
}

function isInReleaseNamespace(document: YamlDocument): boolean {
  return IN_RELEASE_NAMESPACE.test(textAt(document.data, "kind"));
}

function releaseOf(document: YamlDocument): string {
  const label = (key: string): string => textAt(document.data, "metadata", "labels", key);
  return label("app.kubernetes.io/instance") || label("release");
}

/** The readers of cluster-scoped kinds ignore the namespace, as the API server does. */
function inNamespace(document: YamlDocument, namespace: string): YamlDocument {
  const { data } = document;
  if (!isMapping(data) || !isMapping(data.metadata)) return document;
  // A namespace of the wrong type is kept, so that it is reported.
  if ((data.metadata.namespace ?? "") !== "") return document;
  const placed = { ...data, metadata: { ...data.metadata, namespace } };
  return { ...document, data: placed };
}
