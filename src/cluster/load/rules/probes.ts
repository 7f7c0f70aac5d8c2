/** How single answers of a probe become a verdict: so many failures, or successes, in a row (pkg/kubelet/prober). */

export interface ProbeRule {
  readonly periodUs: number;
  readonly timeoutUs: number;
  /** In a row, until the container counts as unwell. */
  readonly failureThreshold: number;
  /** In a row, until it counts as well again. */
  readonly successThreshold: number;
}

export interface ProbeState {
  readonly well: boolean;
  /** Answers in a row that contradict `well`. */
  readonly against: number;
}

export const WELL: ProbeState = { well: true, against: 0 };

export function afterProbe({ well, against }: ProbeState, rule: ProbeRule, answered: boolean): ProbeState {
  if (answered === well) return { well, against: 0 };
  const needed = well ? rule.failureThreshold : rule.successThreshold;
  return against + 1 >= needed ? { well: answered, against: 0 } : { well, against: against + 1 };
}
