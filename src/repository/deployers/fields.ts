/**
 * The fields of each deployer that a check implements, or that cannot change the objects. Any other field is named in
 * the output, so a field of a newer release is never ignored silently. The lists follow the API types: api/v1 of
 * kustomize-controller, api/v2 of helm-controller, pkg/apis/application/v1alpha1 of Argo CD, and api/types of kustomize.
 */
import { isMapping } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";

/** A field with `true` is known with all that is in it. Lists are looked through. */
export interface KnownFields {
  readonly [key: string]: KnownFields | true;
}

function known(names: string, nested: KnownFields = {}): KnownFields {
  return { ...Object.fromEntries(names.split(/\s+/).map((name) => [name, true])), ...nested };
}

const FLUX_COMMON = `commonMetadata dependsOn healthCheckExprs interval kubeConfig serviceAccountName suspend
  targetNamespace timeout`;

export const OF_FLUX_KUSTOMIZATION = known(
  `${FLUX_COMMON} buildMetadata components decryption deletionPolicy force healthChecks ignore ignoreMissingComponents
  images namePrefix nameSuffix patches path prune retryInterval sourceRef validation wait`,
  { postBuild: known("substitute substituteFrom substituteStrategy") },
);

const HELM_ACTION = `crds disableHooks disableOpenAPIValidation disableSchemaValidation disableTakeOwnership disableWait
  disableWaitForJobs remediation serverSideApply strategy timeout`;

export const OF_HELM_RELEASE = known(
  `${FLUX_COMMON} chartRef driftDetection maxHistory persistentClient postRenderStrategy releaseName rollback
  storageNamespace test uninstall values waitStrategy`,
  {
    chart: known("metadata", {
      spec: known(
        "chart ignoreMissingValuesFiles interval reconcileStrategy sourceRef valuesFiles verify version",
      ),
    }),
    install: known(`${HELM_ACTION} createNamespace replace skipCRDs`),
    upgrade: known(`${HELM_ACTION} chartNameChangeStrategy cleanupOnFail force`),
    valuesFrom: known("kind literal name optional targetPath valuesKey"),
    postRenderers: { kustomize: known("images patches patchesJson6902 patchesStrategicMerge") },
  },
);

const ARGO_SOURCE = known("chart name path plugin ref repoURL tagPrefix targetRevision", {
  helm: known(`apiVersions fileParameters ignoreMissingValueFiles kubeVersion namespace parameters passCredentials
    releaseName skipCrds skipSchemaValidation skipTests valueFiles values valuesObject version`),
  kustomize: known(`commonAnnotations commonLabels components forceCommonAnnotations forceCommonLabels
    ignoreMissingComponents images labelIncludeTemplates labelWithoutSelector namePrefix nameSuffix namespace patches
    replicas version`),
  directory: known("exclude include jsonnet recurse"),
});

export const OF_APPLICATION = known("destination ignoreDifferences info project revisionHistoryLimit", {
  source: ARGO_SOURCE,
  sources: ARGO_SOURCE,
  sourceHydrator: known("hydrateTo syncSource", { drySource: ARGO_SOURCE }),
  syncPolicy: known("automated retry syncOptions"),
});

const TEMPLATE = { template: known("metadata", { spec: OF_APPLICATION }) };
/** The other generators are refused as a whole. */
const GENERATORS = known("clusterDecisionResource merge plugin pullRequest scmProvider selector", {
  list: known("elements elementsYaml", TEMPLATE),
  git: known("directories files pathParamPrefix repoURL requeueAfterSeconds revision values", TEMPLATE),
  clusters: known("selector values", TEMPLATE),
});

export const OF_APPLICATION_SET = known(
  `applyNestedSelectors goTemplate goTemplateOptions ignoreApplicationDifferences preservedFields strategy syncPolicy
  templatePatch`,
  { ...TEMPLATE, generators: { ...GENERATORS, matrix: { ...TEMPLATE, generators: GENERATORS } } },
);

export const OF_HELM_CHARTS =
  known(`additionalValuesFiles apiVersions debug includeCRDs kubeVersion name namespace
  releaseName repo skipHooks skipTests valuesFile valuesInline valuesMerge version`);

/** Returns a clause that names the other fields of `data`, if it has any. `prefix` is the path of `data`. */
export function unappliedFields(data: unknown, fields: KnownFields, prefix: string): string | undefined {
  const paths = [...new Set(otherPaths(data, fields, prefix))];
  if (paths.length === 0) return undefined;
  return `it is rendered without ${listText(paths, paths.length)}, which a check does not apply`;
}

function otherPaths(data: unknown, fields: KnownFields, prefix: string): string[] {
  if (Array.isArray(data)) return data.flatMap((item) => otherPaths(item, fields, prefix));
  return Object.entries(isMapping(data) ? data : {}).flatMap(([key, value]) => {
    const inner = Object.hasOwn(fields, key) ? fields[key] : undefined;
    if (inner === true || !value) return [];
    return inner === undefined ? `${prefix}.${key}` : otherPaths(value, inner, `${prefix}.${key}`);
  });
}
