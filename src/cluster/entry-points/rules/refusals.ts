/**
 * Linux refuses in two ways. A closed TCP port answers each SYN with a reset. A closed UDP port and a REJECT rule answer with ICMP, and that is
 * limited for each asking host: one a second (`net.ipv4.icmp_ratelimit`) after a burst of six. What gets no answer waits for its time-out.
 */

const EACH_MS = 1000;
const BURST = 6;

/** What one host may still be told. */
export interface IcmpAllowance {
  tokensMs: number;
  lastMs: number;
}

/** A host that was told nothing for long. */
export function fullAllowance(atMs: number): IcmpAllowance {
  return { tokensMs: BURST * EACH_MS, lastMs: atMs };
}

/** Whether a refusal is sent at `atMs`; takes it off the allowance. */
export function maySendIcmp(allowance: IcmpAllowance, atMs: number): boolean {
  const tokens = Math.min(BURST * EACH_MS, allowance.tokensMs + Math.max(0, atMs - allowance.lastMs));
  const allowed = tokens >= EACH_MS;
  allowance.lastMs = Math.max(atMs, allowance.lastMs);
  allowance.tokensMs = allowed ? tokens - EACH_MS : tokens;
  return allowed;
}
