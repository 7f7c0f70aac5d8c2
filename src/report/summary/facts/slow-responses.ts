/** Without a timeout, a request succeeds however long it waits, so neither the RTO nor the availability shows an overload. */
import { secondsText } from "../../../base/units/duration-text.js";
import { nameText } from "../../../base/words.js";
import type { Fact, FactSources } from "./fact.js";

export function slowResponseFacts({ input, results }: FactSources): Fact[] {
  const [slowest] = (input.untimedServices ?? [])
    .flatMap(({ of, slowSeconds }) => {
      const seconds = results.spread({ metric: "responseTimeMax", of })?.worst.value ?? 0;
      return seconds > slowSeconds ? { of, seconds } : [];
    })
    .sort((a, b) => b.seconds - a.seconds);
  if (slowest === undefined) return [];
  const { of, seconds } = slowest;
  const sentences = [
    `${nameText(of)} was overloaded: responses took up to ${secondsText(seconds)}, and count as successful only because its traffic has no timeout.`,
  ];
  return [{ severity: "problem", of, sentences, isEssential: true, warns: true, warnsAlways: true }];
}
