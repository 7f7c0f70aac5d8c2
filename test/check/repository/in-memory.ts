/** Opens a repository whose files are in memory. No program renders it, so a chart shows only which source it is. */
import { NO_CONFIG } from "../../../src/check/config.ts";
import { openCheckFiles } from "../../../src/check/open-check.ts";
import { openEnvironments, type SourceOptions } from "../../../src/check/open-environments.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";

export type Files = Readonly<Record<string, string>>;

export async function opened(files: Files, options: SourceOptions = {}, paths: readonly string[] = []) {
  const texts = Object.entries(files).map(([path, text]) => ({ path, text }));
  const from = withTexts(NO_FILES, "", texts);
  const warn = () => {};
  const config = "seatrial.yaml" in files ? openCheckFiles(paths, {}, from, warn).config : NO_CONFIG;
  const { environments } = await openEnvironments(paths, from, { ...options, name: "repo", config, warn });
  const releases = environments.flatMap((one) => one.releases);
  const unread = environments.flatMap(({ input }) => input.unread ?? []);
  return {
    environments,
    /** The paths of each environment's sources, with their values files. */
    sources: Object.fromEntries(
      environments.map(({ name, sources }) => [
        name,
        sources.map(({ path, values = [] }) => [path, ...values].join(" ")),
      ]),
    ),
    deployed: releases.flatMap(({ deployer, source }) => (deployer ? [source] : [])),
    reasons: Object.fromEntries(unread.map(({ subject, message }) => [subject, message])),
    objects: environments.flatMap(({ input }) => input.documents.map(({ data }) => data)),
  };
}

export function app(name: string, replicas: number | string = 1, namespace = "shop"): string {
  const metadata = `{ name: ${name}${namespace && `, namespace: ${namespace}`} }`;
  return `apiVersion: apps/v1
kind: Deployment
metadata: ${metadata}
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: main, image: registry.example/${name}, ports: [{ containerPort: 80 }] }] }
---
apiVersion: v1
kind: Service
metadata: ${metadata}
spec: { selector: { app: ${name} }, ports: [{ port: 80 }] }
`;
}

export function chart(folder: string, values = "replicas: 1\n"): Files {
  return {
    [`${folder}/Chart.yaml`]: `apiVersion: v2\nname: ${folder.split("/").at(-1)}\nversion: 1.0.0\n`,
    [`${folder}/values.yaml`]: values,
    [`${folder}/templates/app.yaml`]: app("{{ .Release.Name }}", "{{ .Values.replicas }}", ""),
  };
}

export function object(
  apiVersion: string,
  kind: string,
  name: string,
  body: object,
  namespace = "ops",
): string {
  return `---\n${JSON.stringify({ apiVersion, kind, metadata: { name, namespace }, ...body })}\n`;
}
