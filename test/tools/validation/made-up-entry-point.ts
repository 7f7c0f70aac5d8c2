/**
 * Returns a made-up recording of a Service with two endpoints, one of which is killed. The nftables rules are
 * updated `rulesMs` after the kill, and every second request fails until `untilMs`.
 */
export function recorded(rulesMs: number, untilMs: number): string {
  const failed = untilMs / 40;
  const client = {
    requests: 250,
    failed,
    kinds: { r: failed },
    first_fail_ms: 10,
    last_fail_ms: untilMs,
    ok_by: { b2: 250 - failed },
  };
  return JSON.stringify({
    case: "made up",
    software: "nftables 1.0.6",
    event: "kill",
    settings: { rules_after_ms: rulesMs },
    observe_ms: 5000,
    door_config: "dnat to 10.0.0.1:80; dnat to 10.0.0.2:80;",
    trials: Array.from({ length: 12 }, () => ({ new: client })),
  });
}
