/** Tests that the provider's add-ons are reported apart. */
import { describe, expect, it } from "vitest";
import { addOnBehind } from "../../src/check/add-ons.ts";
import { describeCluster, readObjects } from "../../src/check/cluster.ts";
import { reviewCheck } from "../../src/check/review.ts";
import { addOnsOf } from "../../src/kube/rules/add-ons.ts";
import { checkJunit } from "../../src/report/check/junit.ts";
import { checkMarkdown } from "../../src/report/check/markdown.ts";
import { checkSarif } from "../../src/report/check/sarif.ts";
import { ADD_ONS_TITLE, checkVerdict } from "../../src/report/check/words.ts";
import { checkReport } from "../../src/report/data/check.ts";
import { checkLines } from "../../src/report/terminal/check.ts";
import { checkedWithFixes, inputOf } from "./harness.ts";
import { opened } from "./repository/in-memory.ts";

const MODE = "addonmanager.kubernetes.io/mode";
const SUBJECT = "deployment/kube-system/dns";

const deployment = (labels: string, name = "dns"): string =>
  `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name}, namespace: kube-system, labels: { ${labels} } }, spec: { selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } }, spec: { containers: [{ name: c, image: i }] } } } }`;
const SERVICE =
  "{ apiVersion: v1, kind: Service, metadata: { name: dns, namespace: kube-system }, spec: { selector: { app: dns }, ports: [{ port: 80 }] } }";

describe("an add-on", () => {
  it.each([
    [`${MODE}: Reconcile`, true],
    ["kubernetes.azure.com/managedby: aks", true],
    ["eks.amazonaws.com/component: coredns", true],
    ["app.kubernetes.io/managed-by: EKS", true],
    [`${MODE}: EnsureExists`, false],
    ["app.kubernetes.io/managed-by: eksctl", false],
    ["eks.amazonaws.com/component: application", false],
    ["k8s-app: kube-dns", false],
  ])("is known by its labels and not by its namespace: %s", (labels, isAddOn) => {
    const { objects } = readObjects(inputOf(deployment(labels)).documents);
    expect(addOnsOf(objects).get(SUBJECT)).toBe(isAddOn ? labels : undefined);
  });

  it("is the user's own workload if their kustomization deploys it", async () => {
    const files = {
      "app/kustomization.yaml": "resources: [dns.yaml]",
      "app/dns.yaml": deployment(`${MODE}: Reconcile`),
    };
    const { environments } = await opened(files, {}, ["app"]);
    expect(environments.map(({ input }) => describeCluster(input, []).addOns.size)).toEqual([0]);
  });

  it("is not to blame for the user's budget or for a lack of capacity", () => {
    const [addOns, workloads] = [new Map([[SUBJECT, "label"]]), [SUBJECT]];
    expect(addOnBehind({ workloads }, addOns)).toBe("label");
    expect(
      addOnBehind({ workloads, object: "poddisruptionbudget/kube-system/mine" }, addOns),
    ).toBeUndefined();
    expect(addOnBehind({ workloads, needsWholeCluster: true }, addOns)).toBeUndefined();
    expect(addOnBehind({ workloads: [] }, addOns)).toBeUndefined();
  });

  it("is reported apart in every format, gets no patch and does not fail the check", async () => {
    const labels = `${MODE}: Reconcile`;
    const input = inputOf([deployment(labels), deployment(labels, "agent"), SERVICE].join("\n---\n"));
    const { result, edits } = await checkedWithFixes(input);
    const review = reviewCheck(result, { failOn: "info" });
    expect(edits).toEqual([]);
    expect(review).toMatchObject({ passed: true, findings: [] });
    expect(review.addOns?.[0]).toMatchObject({ rule: "single-replica", severity: "critical", addOn: labels });
    expect(checkVerdict(review).label).toBe("PASS");
    expect(checkVerdict(review).headline).toMatchSnapshot();
    const texts = [
      checkLines(review, { width: 100, details: false }),
      checkMarkdown(review),
      checkReport(review).text,
    ];
    for (const text of texts) expect(JSON.stringify(text)).toContain(ADD_ONS_TITLE);
    expect(checkJunit(review, String)).toMatch(/failures="0".*<skipped message=/s);
    expect(checkSarif(review, "1.0.0", String)).toMatchObject({
      runs: [
        { results: review.addOns?.map(() => ({ level: "note", suppressions: [{ status: "accepted" }] })) },
      ],
    });
  });
});
