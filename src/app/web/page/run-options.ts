/**
 * The controls that run the scenario again with other policies, another duration or another number of
 * replications.
 */
import { element } from "../../../report/page/colours.js";
import type { Change } from "../changes.js";
import type { RunChoice } from "../messages.js";
import type { ShownRun } from "./result.js";
import { actionButton } from "./what-if.js";

/**
 * Creates the controls. When the user clicks "Run again", `onRun` receives the chosen policy, duration and
 * number of replications. If the user picked a policy that the scenario does not list yet, `onRun` also
 * receives a change that adds it.
 */
export function runOptions(
  { result }: ShownRun,
  choice: RunChoice,
  onRun: (choice: RunChoice, changes: readonly Change[]) => void,
): HTMLElement {
  const { changeable, policies } = result;
  const policy = element("select");
  policy.setAttribute("aria-label", "Policy");
  policy.append(...policies.map((name) => new Option(name)));
  if (policies.length > 1) policy.append(new Option("all, side by side", "*"));
  policy.value = choice.policy === "" ? (policies[0] ?? "") : choice.policy;
  const other = element("select");
  other.setAttribute("aria-label", "Compared with");
  const others = changeable.policies.filter((name) => !policies.includes(name));
  other.append(new Option("none", ""), ...others.map((name) => new Option(name)));
  const horizon = field("Run duration", choice.horizon);
  const runs = field("Replications", choice.runs);
  const row = element("div", "controls");
  row.append(
    "Policy ",
    policy,
    " compared with ",
    other,
    " duration ",
    horizon,
    " replications ",
    runs,
    actionButton("Run again", () => {
      const chosen = { horizon: horizon.value.trim(), runs: runs.value.trim() };
      if (other.value === "") return onRun({ policy: policy.value, ...chosen }, []);
      const listed = changeable.arePoliciesWritten ? [other.value] : [...policies, other.value];
      onRun({ policy: "*", ...chosen }, [{ kind: "compare", policies: listed, atSeconds: null }]);
    }),
  );
  const root = element("section");
  root.append(
    element("h2", "", "Compare policies"),
    element(
      "p",
      "note",
      "Run again with other policies, another duration or more replications. The runs share this machine’s CPU cores, and Stop cancels them.",
    ),
    row,
  );
  return root;
}

function field(name: string, value: string): HTMLInputElement {
  const input = element("input");
  input.type = "text";
  input.size = 8;
  input.placeholder = "default";
  input.value = value;
  input.setAttribute("aria-label", name);
  return input;
}
