/** SHA-256 (FIPS 180-4) of a text. The browser's own is asynchronous, and is missing on a page that is served over HTTP. */

export function createHash(_algorithm: "sha256") {
  return {
    update: (text: string) => ({ digest: (_encoding: "hex") => sha256(new TextEncoder().encode(text)) }),
  };
}

const PRIMES = [...Array(312).keys()].filter(
  (n) => n > 1 && [2, 3, 5, 7, 11, 13, 17].every((p) => n === p || n % p > 0),
);
const ROUND_CONSTANTS = PRIMES.map((prime) => rootFraction(prime, 3n));

function sha256(bytes: Uint8Array): string {
  const padded = new Uint8Array(64 * Math.ceil((bytes.length + 9) / 64));
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  const [message, schedule] = [new DataView(padded.buffer), new DataView(new ArrayBuffer(256))];
  message.setBigUint64(padded.length - 8, 8n * BigInt(bytes.length));
  const word = (round: number): number => schedule.getInt32(4 * round);
  let state = PRIMES.slice(0, 8).map((prime) => rootFraction(prime, 2n));
  for (let block = 0; block < padded.length; block += 64) {
    let [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0] = state;
    for (const [round, constant] of ROUND_CONSTANTS.entries()) {
      const next =
        round < 16
          ? message.getInt32(block + 4 * round)
          : word(round - 16) +
            mixed(word(round - 15), 7, 18, 3) +
            word(round - 7) +
            mixed(word(round - 2), 17, 19, 10);
      schedule.setInt32(4 * round, next);
      const first = h + (mixed(e, 6, 11, 25) ^ (e << 7)) + ((e & f) ^ (~e & g)) + constant + next;
      const second = (mixed(a, 2, 13, 22) ^ (a << 10)) + ((a & b) ^ (a & c) ^ (b & c));
      [a, b, c, d, e, f, g, h] = [(first + second) | 0, a, b, c, (d + first) | 0, e, f, g];
    }
    state = [a, b, c, d, e, f, g, h].map((value, index) => (value + (state[index] ?? 0)) | 0);
  }
  return state.map((value) => (value >>> 0).toString(16).padStart(8, "0")).join("");
}

/** Two rotations and a shift. A caller that needs three rotations adds the bits that the shift drops. */
function mixed(value: number, first: number, second: number, shift: number): number {
  return (
    ((value >>> first) | (value << -first)) ^ ((value >>> second) | (value << -second)) ^ (value >>> shift)
  );
}

/** The first 32 bits of the fractional part of a root. */
function rootFraction(prime: number, degree: 2n | 3n): number {
  const power = (base: bigint): bigint => base * base * (degree === 3n ? base : 1n);
  let root = 0n;
  for (let bit = 1n << 36n; bit > 0n; bit >>= 1n)
    if (power(root | bit) <= BigInt(prime) << (32n * degree)) root |= bit;
  return Number(BigInt.asIntN(32, root));
}
