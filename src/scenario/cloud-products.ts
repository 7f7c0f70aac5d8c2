/**
 * The defaults of the cloud providers' load balancers, and the annotations that change them. The health checks are
 * those that the provider's Kubernetes controller creates. No provider documents how long registration and
 * deregistration take, so those times are estimates. docs/reference/built-in-models.md has the sources.
 */

import type { CloudProvider } from "../kube/api/cloud-providers.ts";
import type { Container } from "../kube/api/containers.ts";
import type { Labels } from "../kube/api/metadata.ts";
import type { Service } from "../kube/api/services.ts";

/** A health check, with its times in seconds. */
export interface ProductCheck {
  readonly every: number;
  readonly timeout: number;
  readonly failures: number;
  readonly successes: number;
}

export interface CloudProduct {
  readonly label: string;
  readonly targets: "nodes" | "pods";
  readonly check: ProductCheck;
  /** The health check of nodes under `externalTrafficPolicy: Local`, and that of pods, if they differ. */
  readonly localCheck?: ProductCheck;
  readonly podCheck?: ProductCheck;
  /** The health check for the backends of a Gateway, if it differs from that for an Ingress. */
  readonly gatewayCheck?: ProductCheck;
  readonly registration: string;
  readonly deregistration: string;
  readonly failsOpen: boolean;
  /** Set if one failed check is enough when the target responds with an error. */
  readonly failsAtOnce?: true;
  /** Set if the provider adds a readiness gate to every pod that is a target. */
  readonly injectsGate?: true;
  /** Set if there is an address in each zone. */
  readonly zonal?: { readonly crossZone: boolean; readonly ttl: string };
  /** The annotation for each setting of the health check. */
  readonly checkAnnotations?: Readonly<Partial<Record<keyof ProductCheck, string>>>;
  /** The settings that the controller of an Ingress copies from the probes of the container that serves. */
  readonly checkFrom?: (container: Container, targets: "nodes" | "pods") => Partial<ProductCheck> | undefined;
  readonly targetsFrom?: (annotations: Labels) => "nodes" | "pods" | undefined;
  readonly crossZoneFrom?: (annotations: Labels) => boolean | undefined;
  /** The defaults that differ if another of the provider's controllers serves the Service. */
  readonly variantFor?: (service: Service) => Partial<CloudProduct> | undefined;
}

const NLB = "service.beta.kubernetes.io/aws-load-balancer-";
export const NLB_CROSS_ZONE = `${NLB}cross-zone-load-balancing-enabled`;
const ALB = "alb.ingress.kubernetes.io/";
const AZURE_PROBE = "service.beta.kubernetes.io/azure-load-balancer-health-probe-";
const GATEWAY_PROBE = "appgw.ingress.kubernetes.io/health-probe-";
/** The largest unhealthy threshold that Application Gateway accepts. */
const GATEWAY_FAILURES_MAX = 20;

export const CLOUD_PRODUCTS: Readonly<
  Record<CloudProvider, Readonly<Record<"network" | "application", CloudProduct>>>
> = {
  aws: {
    // pkg/service/model_builder.go in the AWS Load Balancer Controller
    network: {
      label: "AWS Network Load Balancer",
      targets: "nodes",
      check: { every: 10, timeout: 10, failures: 3, successes: 3 },
      localCheck: { every: 10, timeout: 6, failures: 2, successes: 2 },
      registration: "3m",
      deregistration: "2m",
      failsOpen: true,
      zonal: { crossZone: false, ttl: "60s" },
      checkAnnotations: {
        every: `${NLB}healthcheck-interval`,
        timeout: `${NLB}healthcheck-timeout`,
        failures: `${NLB}healthcheck-unhealthy-threshold`,
        successes: `${NLB}healthcheck-healthy-threshold`,
      },
      targetsFrom: (all) =>
        all[`${NLB}type`] === "nlb-ip" ? "pods" : targetType(all[`${NLB}nlb-target-type`]),
      // cloud-provider-aws serves the type `nlb` (buildNLBHealthCheckConfiguration). It has no target type, so one
      // that is set shows that the AWS Load Balancer Controller's webhook gives the Service its class.
      variantFor: ({ loadBalancerClass, metadata: { annotations } }) =>
        annotations[`${NLB}type`] === "nlb" &&
        (loadBalancerClass ?? annotations[`${NLB}nlb-target-type`]) === undefined
          ? {
              check: { every: 30, timeout: 10, failures: 3, successes: 3 },
              localCheck: { every: 10, timeout: 10, failures: 2, successes: 2 },
            }
          : undefined,
      crossZoneFrom: (all) =>
        // A target group's setting overrides that of its load balancer.
        crossZoneAttribute(all[`${NLB}target-group-attributes`]) ??
        flagOf(all[NLB_CROSS_ZONE]) ??
        crossZoneAttribute(all[`${NLB}attributes`]),
    },
    // pkg/ingress/model_builder.go in the AWS Load Balancer Controller
    application: {
      label: "AWS Application Load Balancer",
      targets: "nodes",
      check: { every: 15, timeout: 5, failures: 2, successes: 2 },
      // pkg/gateway/model/model_build_target_group.go
      gatewayCheck: { every: 15, timeout: 5, failures: 3, successes: 3 },
      registration: "10s",
      deregistration: "20s",
      failsOpen: true,
      zonal: { crossZone: true, ttl: "60s" },
      checkAnnotations: {
        every: `${ALB}healthcheck-interval-seconds`,
        timeout: `${ALB}healthcheck-timeout-seconds`,
        failures: `${ALB}unhealthy-threshold-count`,
        successes: `${ALB}healthy-threshold-count`,
      },
      targetsFrom: (all) => targetType(all[`${ALB}target-type`]),
      crossZoneFrom: (all) => crossZoneAttribute(all[`${ALB}target-group-attributes`]),
    },
  },
  google: {
    // The L4 health checks of ingress-gce
    network: {
      label: "Google Cloud passthrough Network Load Balancer",
      targets: "nodes",
      check: { every: 8, timeout: 1, failures: 3, successes: 1 },
      localCheck: { every: 3, timeout: 1, failures: 2, successes: 1 },
      registration: "10s",
      deregistration: "20s",
      failsOpen: true,
    },
    // pkg/translator/healthchecks.go in ingress-gce
    application: {
      label: "Google Cloud Application Load Balancer",
      targets: "pods",
      check: { every: 60, timeout: 60, failures: 10, successes: 1 },
      podCheck: { every: 15, timeout: 15, failures: 2, successes: 1 },
      registration: "10s",
      deregistration: "20s",
      failsOpen: false,
      injectsGate: true,
      checkFrom: ({ readinessProbe: probe }, targets) =>
        probe?.isHttp && {
          every: probe.periodSeconds + (targets === "nodes" ? 60 : 0),
          timeout: probe.timeoutSeconds,
        },
      targetsFrom: (all) =>
        /"ingress"\s*:\s*false/.test(all["cloud.google.com/neg"] ?? "") ? "nodes" : undefined,
    },
  },
  azure: {
    // pkg/consts/consts.go in cloud-provider-azure
    network: {
      label: "Azure Load Balancer",
      targets: "nodes",
      check: { every: 5, timeout: 5, failures: 2, successes: 2 },
      registration: "10s",
      deregistration: "20s",
      failsOpen: false,
      failsAtOnce: true,
      checkAnnotations: {
        every: `${AZURE_PROBE}interval`,
        timeout: `${AZURE_PROBE}interval`,
        failures: `${AZURE_PROBE}num-of-probe`,
        successes: `${AZURE_PROBE}num-of-probe`,
      },
    },
    // pkg/appgw/health_probes.go in the Application Gateway Ingress Controller
    application: {
      label: "Azure Application Gateway",
      targets: "pods",
      check: { every: 30, timeout: 30, failures: 3, successes: 1 },
      registration: "30s",
      deregistration: "30s",
      failsOpen: false,
      checkAnnotations: {
        every: `${GATEWAY_PROBE}interval`,
        timeout: `${GATEWAY_PROBE}timeout`,
        failures: `${GATEWAY_PROBE}unhealthy-threshold`,
      },
      checkFrom: ({ readinessProbe, livenessProbe }) => {
        const probe = [readinessProbe, livenessProbe].find((one) => one?.isHttp);
        return (
          probe && {
            every: probe.periodSeconds,
            timeout: probe.timeoutSeconds,
            failures: Math.min(probe.failureThreshold, GATEWAY_FAILURES_MAX),
          }
        );
      },
    },
  },
};

function targetType(text: string | undefined): "nodes" | "pods" | undefined {
  return text === "ip" ? "pods" : text === "instance" ? "nodes" : undefined;
}

function crossZoneAttribute(attributes: string | undefined): boolean | undefined {
  return flagOf(/load_balancing\.cross_zone\.enabled\s*=\s*(\w+)/.exec(attributes ?? "")?.[1]);
}

function flagOf(text: string | undefined): boolean | undefined {
  return text === "true" || text === "false" ? text === "true" : undefined;
}
