/**
 * Tells from a name whether something is for development, tests or staging. A wrong "yes" hides a finding of
 * production, so a name that is mixed or unclear gets a "no".
 */
import { PRODUCTION } from "../../base/check/production-name.ts";
import { ENVIRONMENTS_FOLDER } from "./names.ts";

/** These are stages wherever they stand alone. */
const STAGE = /^(?:dev(?:el(?:opment)?)?|stag(?:e|ing)|stg|test(?:ing)?|qa|uat|e2e|preprod|minikube)$/;
/** These are also names of applications, so they count only where an environment is expected. */
const POSSIBLE_STAGE = /^(?:integration|sandbox|preview|review|acceptance|tst|ci|lint|smoke|kind|local)$/;
const LOAD_TEST = /^(?:load|perf(?:ormance)?|stress|soak|bench(?:mark)?)(?:test(?:s|ing)?)?$/;
/** What may follow a stage: a number, a region or a provider. */
const QUALIFIER =
  /^(?:[a-z]|us|eu|uk|ap|ca|asia|europe|(?:north|south)?(?:east|west)?|central|aws|eks|gcp|gke|azure|aks|k8s|cluster|env|region)$/;

/**
 * For the name of an environment. In `shop-dev` and `dev-eu-1` the stage is the subject, but `dev-tools` is about
 * tools. Rancher and Argo CD call the cluster that they run in `local`.
 */
export function isOtherStage(name: string, isCluster = false): boolean {
  // The domain of a host, such as example.dev, says nothing.
  const labels = name.includes(".") ? name.split(".").slice(0, -2) : [name];
  const subjects = labels.flatMap((label) => wordsOf(label).slice(-1));
  return (
    !PRODUCTION.test(name) &&
    subjects.some(
      (word) => STAGE.test(word) || (POSSIBLE_STAGE.test(word) && !(isCluster && word === "local")),
    )
  );
}

/** For names such as `prod-eu` and `shop-production`, but not `production-tools` or `prod-base`. */
export function isProductionStage(name: string): boolean {
  return PRODUCTION.test(name) && PRODUCTION.test(wordsOf(name).at(-1) ?? "");
}

/** `prod-dr` and `init-db-prod` add a purpose to `prod`. `prod-eu` and `eu-prod` add only a place, so they are its peers. */
export function isVariantOfStage(name: string, stage: string): boolean {
  const [words = [], common = []] = [name, stage].map((text) => text.toLowerCase().split(/[^a-z0-9]+/));
  const added = words.filter((word) => !common.includes(word));
  return common.every((word) => words.includes(word)) && added.some((word) => !isQualifier(word));
}

/** A check judges such an environment like production, because one more does no harm there. A scenario has only one. */
export function isLoadTest(name: string): boolean {
  return !PRODUCTION.test(name) && LOAD_TEST.test(wordsOf(name).at(-1) ?? "");
}

/** Whether a folder or file of the path plainly stands for such a stage, and not for an application. */
export function hasOtherStage(path: string): boolean {
  const steps = path.replace(/\.(?:ya?ml|json)$/, "").split("/");
  return steps.some((step, index) => {
    const parent = steps[index - 1] ?? "";
    if (ENVIRONMENTS_FOLDER.test(parent)) return isOtherStage(step, /^cluster/i.test(parent));
    return STAGE.test(wordsOf(step).join("-"));
  });
}

/** Whether the paths differ only in their stages, as `apps/web-dev` and `apps/web-prod` do. */
export function differOnlyInStage(path: string, other: string): boolean {
  const [own = [], others = []] = [path, other].map((one) => one.toLowerCase().split(/[-_./]/));
  return (
    path !== other &&
    own.length === others.length &&
    own.every(
      (word, index) => word === others[index] || (STAGE.test(word) && PRODUCTION.test(others[index] ?? "")),
    )
  );
}

/** Whether the word names a region or a provider, or is a number. */
export function isQualifier(word: string): boolean {
  return wordsOf(word).every((rest) => rest === "");
}

/** Leaves out the qualifiers at the end. */
function wordsOf(name: string): string[] {
  const words = name
    .toLowerCase()
    .replace(/(?:non|pre)[-_]?(?:prod(?:uction)?|prd)/g, "preprod")
    .split(/[^a-z0-9]+/)
    .map((word) => word.replace(/\d+[a-z]?$/, (end) => (word === "e2e" || word === "k8s" ? end : "")));
  return words.slice(0, words.findLastIndex((word) => !QUALIFIER.test(word)) + 1);
}

/**
 * `path` starts at the checked folder. Further down, `docs` and `example` are often applications, and a site with the
 * documentation has its own deployment.
 */
export function isExample(path: string): boolean {
  const isDocumentation = /^docs?\/(?!(?:k8s|kube|deploy|helm|chart))/i.test(path) && !PRODUCTION.test(path);
  return isDocumentation || /^(?:example|sample)(?:\/|$)|(?:^|\/)(?:examples|samples)(?:\/|$)/i.test(path);
}

const OPTIONAL =
  /^(?:extras?|optionals?|contrib|(?:sample|example|demo|tutorial)s?|experimental|playground)$/i;
/** Below these, `demo` is the name of something that runs. */
const APPLICATIONS_FOLDER = /^(?:apps?|applications|services|namespaces|tenants)$/i;

/** Returns the folder of `path` whose name says that it is optional, unless one of the `deployed` paths is in it too. */
export function optionalFolderOf(path: string, deployed: readonly string[]): string | undefined {
  const steps = path.split("/");
  const index = steps.findLastIndex(
    (step, position) => OPTIONAL.test(step) && !APPLICATIONS_FOLDER.test(steps[position - 1] ?? ""),
  );
  if (index < 0 || PRODUCTION.test(path)) return undefined;
  const folder = steps.slice(0, index + 1).join("/");
  return deployed.some((other) => `${other}/`.startsWith(`${folder}/`)) ? undefined : folder;
}
