/**
 * Compiles an entry point of kind `cloudLoadBalancer`. Each setting of a Service's load balancer comes from the
 * scenario, or else from the annotations of the Service and its Ingress, or else from the provider's defaults.
 */
import type { DoubtedPart } from "../base/problem.ts";
import { SECOND } from "../base/units/time.ts";
import type { CloudSettings, EntryPointModel, HealthCheck } from "../cluster/entry-points/rules/model.ts";
import { CLOUD_PROVIDERS, type CloudProvider } from "../kube/api/cloud-providers.ts";
import type { Container } from "../kube/api/containers.ts";
import type { Labels } from "../kube/api/metadata.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { compileMatchLabels } from "../kube/api/selectors.ts";
import type { Service } from "../kube/api/services.ts";
import { isLoadBalancerGate } from "../kube/api/well-known.ts";
import type { Problems } from "../kube/read/problems.ts";
import { asksForCloud, cloudControllerFor, type Exposure, exposures } from "../kube/rules/exposure.ts";
import { isWorkload, subjectOf } from "../kube/rules/workload-kinds.ts";
import { addAssumption } from "./assumptions.ts";
import { CLOUD_PRODUCTS, type CloudProduct, type ProductCheck } from "./cloud-products.ts";
import { durationUs } from "./scalars.ts";
import type { EntryPointInput } from "./schema/entry-points.ts";
import { addProblem, type Place } from "./shape.ts";

/** The AWS Load Balancer Controller and EKS Auto Mode add a readiness gate to the pods of a namespace with their label. */
const INJECT_GATE = [
  "elbv2.k8s.aws/pod-readiness-gate-inject",
  "eks.amazonaws.com/pod-readiness-gate-inject",
];

interface Context {
  readonly input: EntryPointInput;
  readonly provider: CloudProvider;
  readonly objects: readonly KubernetesObject[];
  /** Whether an ingress controller in the cluster implements the routes that have no provider's class. */
  readonly hasIngress: boolean;
  /** Whether EKS Auto Mode serves the Services of type LoadBalancer that have no class. */
  readonly isAutoMode: boolean;
  warn(message: string): void;
}

/** Returns the settings for every Service, by `namespace/name`. `place` is the location of the entry point. */
export function cloudSettings(
  input: EntryPointInput,
  cluster: Pick<Context, "hasIngress" | "isAutoMode" | "objects">,
  place: Place,
  problems: Problems,
): Record<string, CloudSettings> {
  const { provider } = input;
  if (provider === undefined) {
    const message = `expected the cloud provider (${CLOUD_PROVIDERS.join(", ")}), but it is missing`;
    addProblem(place, ["provider"], { message }, problems);
    return {};
  }
  for (const key of ["crossZone", "ttl"] as const) {
    if (provider === "aws" || input[key] === undefined) continue;
    const message = `expected no ${key}: the load balancers of ${provider} have one address for all zones`;
    addProblem(place, [key], { message, value: input[key] }, problems);
  }
  const warn = (message: string): void =>
    addProblem(place, [], { message, warning: "ignoredByCluster" }, problems);
  const context = { ...cluster, input, provider, warn };
  const all = [...exposures(cluster.objects)];
  const exposed = all
    .map(([, one]) => one)
    .filter((one) => asksForCloud(one) || isRoutedByCloud(one, context));
  const assumed = [
    ...exposed.flatMap((one) => guessesAbout(one, context)),
    ...(exposed.length > 0 ? exposed : all.map(([, one]) => one)).flatMap((one) =>
      estimatesFor(one, context),
    ),
  ];
  for (const text of new Set(assumed))
    addAssumption(place, [], text, problems, { field: "network.entryPoints" });
  return Object.fromEntries(all.map(([name, exposure]) => [name, settingsOf(exposure, context)]));
}

/** Warns about manifests that describe a cloud load balancer which the entry points do not simulate. */
export function noteMissingCloudLoadBalancer(
  entryPoints: readonly EntryPointModel[],
  objects: readonly KubernetesObject[],
  place: Place,
  problems: Problems,
): void {
  if (entryPoints.some(({ kind }) => kind === "cloudLoadBalancer")) return;
  const warn = (message: string, doubt: DoubtedPart): void =>
    addProblem(
      place,
      [],
      {
        message: `${message}; add an entry point of kind cloudLoadBalancer`,
        warning: "missingLoadBalancer",
        doubt,
      },
      problems,
    );
  const behindCloud = [...exposures(objects)].filter(
    ([, { binding, cloudRoutes }]) => binding || cloudRoutes.length > 0,
  );
  const [routed] = behindCloud.flatMap(([, { binding, cloudRoutes }]) => [
    ...cloudRoutes.map(({ route, controller }) => ({ object: route, provider: controller.provider })),
    ...(binding === undefined ? [] : [{ object: binding, provider: "aws" as const }]),
  ]);
  const gated = objects
    .filter(isWorkload)
    .filter(({ template }) => template.spec.readinessGates?.some(isLoadBalancerGate));
  if (routed !== undefined) {
    const { kind, metadata } = routed.object;
    const { label } = CLOUD_PRODUCTS[routed.provider].application;
    warn(
      `${kind} ${metadata.namespace}/${metadata.name} is served by the ${label}, whose targets and delays are not simulated`,
      { subjects: behindCloud.map(([service]) => `service/${service}`), provider: routed.provider },
    );
  }
  if (gated[0] !== undefined)
    warn(`the pods of ${subjectOf(gated[0])} become Ready without waiting for their readinessGates`, {
      subjects: gated.map(subjectOf),
    });
}

function estimatesFor(exposure: Exposure, context: Context): string[] {
  const product = productOf(exposure, context);
  const guessed = (["registration", "deregistration"] as const).filter(
    (key) => context.input[key] === undefined,
  );
  const times = guessed.map((key) => `${product[key]} for ${key}`).join(" and ");
  return times === "" ? [] : [`the ${product.label} needs ${times} of a target`];
}

function guessesAbout(exposure: Exposure, context: Context): string[] {
  const { service, binding, cloudRoutes } = exposure;
  const { label } = productOf(exposure, context);
  const guesses = cloudRoutes.flatMap(({ guessedFrom }) =>
    guessedFrom === undefined ? [] : `${guessedFrom}, which is not in the input, stands for the ${label}`,
  );
  if (binding === undefined || service.type === "LoadBalancer" || cloudRoutes.length > 0) return guesses;
  return (context.input.type ?? binding.type)
    ? []
    : [`the target group of ${binding.service} belongs to an ${label}`];
}

function isRoutedByCloud(
  { service, binding, cloudRoutes, unknownRoutes }: Exposure,
  { hasIngress }: Pick<Context, "hasIngress">,
): boolean {
  if (cloudRoutes.length > 0) return true;
  if (service.type === "LoadBalancer") return false;
  return binding === undefined ? unknownRoutes.length > 0 && !hasIngress : binding.type !== "network";
}

export function productOf(
  exposure: Exposure,
  context: Pick<Context, "provider" | "hasIngress"> & { readonly input: Pick<EntryPointInput, "type"> },
): CloudProduct {
  const type = context.input.type ?? (isRoutedByCloud(exposure, context) ? "application" : "network");
  const product = CLOUD_PRODUCTS[context.provider][type];
  return { ...product, ...product.variantFor?.(exposure.service) };
}

function settingsOf(exposure: Exposure, context: Context): CloudSettings {
  const { input, objects } = context;
  const { service, binding, cloudRoutes, proxyRoutes } = exposure;
  const product = productOf(exposure, context);
  const route = cloudRoutes[0]?.route ?? proxyRoutes[0];
  const annotations = { ...route?.metadata.annotations, ...service.metadata.annotations };
  // A ClusterIP Service has no node port, so its route works only if the controller's default is to target pods.
  const needsPods = service.type === "ClusterIP" && (cloudRoutes.length > 0 || binding !== undefined);
  const isAuto =
    context.isAutoMode && service.type === "LoadBalancer" && service.loadBalancerClass === undefined;
  const targets =
    input.targets ??
    binding?.targets ??
    product.targetsFrom?.(annotations) ??
    cloudControllerFor(exposure)?.targets ??
    (needsPods || isAuto ? "pods" : product.targets);
  const special =
    targets === "pods" ? product.podCheck : service.routing?.externalLocal && product.localCheck;
  const { zonal, checkFrom } = product;
  const container = checkFrom && route?.kind === "Ingress" ? servingContainer(service, objects) : undefined;
  const usual = (route?.kind === "HTTPRoute" && product.gatewayCheck) || product.check;
  const check = { ...(special || usual), ...(container && checkFrom?.(container, targets)) };
  return {
    targets,
    check: checkOf(check, product, annotations, context),
    registrationUs: durationUs(input.registration ?? product.registration),
    deregistrationUs: durationUs(input.deregistration ?? product.deregistration),
    isGated: targets === "pods" && (input.readinessGate ?? product.injectsGate ?? hasGate(service, objects)),
    failsOpen: product.failsOpen,
    failsAtOnce: product.failsAtOnce === true,
    crossZone: input.crossZone ?? product.crossZoneFrom?.(annotations) ?? zonal?.crossZone ?? true,
    ...(zonal === undefined ? {} : { dnsTtlUs: durationUs(input.ttl ?? zonal.ttl) }),
  };
}

function checkOf(
  defaults: ProductCheck,
  product: CloudProduct,
  annotations: Labels,
  { input, warn }: Context,
): HealthCheck {
  const annotated = (setting: keyof ProductCheck): number => {
    const key = product.checkAnnotations?.[setting];
    const text = key === undefined ? undefined : annotations[key];
    if (text === undefined) return defaults[setting];
    if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
    warn(
      `the annotation ${key} is ${JSON.stringify(text)} instead of a whole number, so ${defaults[setting]} is used`,
    );
    return defaults[setting];
  };
  const { every, timeout, failures, successes } = input.check ?? {};
  const everyUs = every === undefined ? annotated("every") * SECOND : durationUs(every);
  return {
    everyUs,
    timeoutUs: timeout === undefined ? Math.min(everyUs, annotated("timeout") * SECOND) : durationUs(timeout),
    failures: failures ?? annotated("failures"),
    successes: successes ?? annotated("successes"),
  };
}

/** Returns the container that declares a target port of the Service, in the first workload that it selects. */
function servingContainer(
  { metadata: { namespace }, selector, ports }: Service,
  objects: readonly KubernetesObject[],
): Container | undefined {
  if (selector === undefined) return undefined;
  const selects = compileMatchLabels(selector);
  const targetPorts = new Set<unknown>(ports.map(({ port, targetPort }) => targetPort ?? port));
  return objects
    .filter(isWorkload)
    .find(({ metadata, template }) => metadata.namespace === namespace && selects(template.labels))
    ?.template.spec.containers.find((container) =>
      container.ports.some(
        ({ name, containerPort }) => targetPorts.has(containerPort) || targetPorts.has(name),
      ),
    );
}

function hasGate(
  { metadata: { namespace }, selector = {} }: Service,
  objects: readonly KubernetesObject[],
): boolean {
  const selects = compileMatchLabels(selector);
  return objects.some((object) => {
    if (object.kind === "Namespace")
      return (
        object.metadata.name === namespace &&
        INJECT_GATE.some((key) => object.metadata.labels[key] === "enabled")
      );
    if (object.metadata.namespace !== namespace) return false;
    const pod =
      object.kind === "Pod"
        ? { labels: object.metadata.labels, spec: object.spec }
        : isWorkload(object)
          ? object.template
          : undefined;
    return pod?.spec.readinessGates?.some(isLoadBalancerGate) === true && selects(pod.labels);
  });
}
