import { secondsText } from "../units/duration-text.ts";
import type { Condition } from "./result.ts";

/** The clause that follows "if" in a title or in a list of trials. */
export function conditionText({ timing, thresholdSeconds }: Condition): string {
  if (timing === "deadConnection") return "clients send no keep-alive pings";
  return timing === "listen"
    ? `it needs more than ${secondsText(thresholdSeconds)} to listen`
    : "it exits at once on SIGTERM";
}
