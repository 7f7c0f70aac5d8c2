/**
 * Builds the scenario of an incident. It is the scenario of `seatrial init`, with the recorded actions in
 * place of the zone outages. Nothing else that was recorded reaches this file.
 */

import { formatDuration, SECOND } from "../../../src/base/units/time.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { placeOf } from "../../../src/kube/read/snapshot.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import type { ClusterFacts } from "../../../src/scenario/init/facts.ts";
import type { Contribution, Part } from "../../../src/scenario/init/part.ts";
import { outagePart } from "../../../src/scenario/init/parts/outage.ts";
import { providerPart } from "../../../src/scenario/init/parts/provider.ts";
import { readSource } from "../../../src/scenario/init/source.ts";
import {
  CLUSTER_PARTS,
  QUESTION_PARTS,
  SCENARIO_FILE,
  starterScenario,
} from "../../../src/scenario/init/starter.ts";
import { scenarioText } from "../../../src/scenario/init/text.ts";
import { UnusableFile } from "../etcd/fields.ts";
import type { Action } from "./recording.ts";

/** The simulated time at which the incident begins. */
export const ZERO_SECONDS = 60;

/** `end` is the length of the recording, and `more` are further parts of the scenario. */
export function incidentScenario(
  snapshot: string,
  actions: readonly Action[],
  end: number,
  more: readonly Part[] = [],
): ScenarioModel {
  const input = withTexts(NO_FILES, "", [{ path: "before.yaml", text: snapshot }]);
  const source = readSource({ paths: ["before.yaml"], name: "incident", out: "" }, input, () => {});
  if ("errors" in source) throw new UnusableFile(new BadInput(source.errors).lines);
  const incident: Part = (facts) => actionsPart(actions, end, facts);
  // The actions list every boot of a node, so no provider may repair one besides, whatever the nodes' labels say.
  const parts = [...CLUSTER_PARTS, ...QUESTION_PARTS]
    .filter((part) => part !== providerPart)
    .map((part) => (part === outagePart ? incident : part));
  const starter = starterScenario(source.objects, { ...source, parts: [...parts, ...more] });
  // The scenario is read back from the files that `init` would write, as `seatrial run` does.
  const files = [{ path: SCENARIO_FILE, text: scenarioText(starter) }, ...source.files];
  const { compiled, problems } = loadScenario(SCENARIO_FILE, withTexts(input, "", files));
  if (compiled === undefined) throw new UnusableFile(problems.list().map(formatProblem));
  return compiled;
}

type ActionKind = "note" | "powerOff" | "boot" | "drain" | "cordon" | "uncordon";

/** The first pattern that matches an action's text decides its kind. */
const ACTION_KINDS: readonly (readonly [RegExp, ActionKind])[] = [
  [/\btaken\b|^kubectl \w+ ended\b/, "note"],
  [/^kubectl drain\b/, "drain"],
  [/^kubectl cordon\b/, "cordon"],
  [/^kubectl uncordon\b/, "uncordon"],
  [/\bbooted\b|\bposts? Ready\b|\bpower (?:is back|returns)\b/, "boot"],
  [/\b(?:loses?|lost|loss of)\b.*\bpower\b|\bpower (?:off|loss)\b/, "powerOff"],
];

export function kindOfAction({ what }: Action): ActionKind {
  const kind = ACTION_KINDS.find(([pattern]) => pattern.test(what))?.[1];
  if (kind === undefined)
    throw new UnusableFile([`expected a power loss, a boot or a kubectl drain, got "${what}"`]);
  return kind;
}

function actionsPart(actions: readonly Action[], end: number, facts: ClusterFacts): Contribution {
  const span = (seconds: number): string => formatDuration(Math.round(seconds * SECOND));
  const of = (kind: ActionKind): Action[] => actions.filter((action) => kindOfAction(action) === kind);
  const failures = of("powerOff").flatMap((loss) => {
    const bootOf = (node: string) =>
      of("boot").find((boot) => boot.at > loss.at && (boot.nodes?.includes(node) ?? true));
    const nodes = nodesOf(loss, facts);
    return [...new Set(nodes.map(bootOf))].map((boot) => ({
      kind: "power" as const,
      scope: { all: nodes.filter((node) => bootOf(node) === boot).map((node) => ({ node })) },
      at: span(ZERO_SECONDS + loss.at),
      ...(boot && { for: span(boot.at - loss.at) }),
    }));
  });
  const actors = (["drain", "cordon", "uncordon"] as const).flatMap((kind) =>
    of(kind).map((action, index) => {
      const steps = (step: string) => nodesOf(action, facts).map((node) => ({ [step]: { node } }));
      // kubectl cordons all the nodes, and then drains one after the other.
      const all = kind === "drain" ? [...steps("cordon"), ...steps(kind)] : steps(kind);
      return { name: `${kind}-${index}`, at: span(ZERO_SECONDS + action.at), do: all };
    }),
  );
  // A boot is recorded at the moment when the kubelets run again, so no boot time is left to simulate.
  return { spec: { horizon: span(ZERO_SECONDS + end), kubelet: { boot: "0s" }, failures, actors } };
}

/** Returns the action's nodes, or else those of the zone that its text names. */
function nodesOf({ what, nodes: listed }: Action, { nodes }: ClusterFacts): readonly string[] {
  const words = what.split(/[\s,:]+/);
  const found =
    listed ?? nodes.filter((node) => words.includes(placeOf(node).zone)).map(({ metadata }) => metadata.name);
  if (found.length === 0) throw new UnusableFile([`expected the nodes of the action "${what}"`]);
  return found;
}
