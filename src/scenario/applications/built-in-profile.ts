/** The form of a profile in src/products/NAME/profiles.ts. It can have code, which a user's ApplicationProfile cannot. */
import type { Profile } from "./mechanism.ts";
import type { PeerProbe } from "./settings/ordered-start.ts";
import type { SettingRow } from "./settings/row.ts";

export type BuiltInProfile = Profile & {
  /** Detection tries the profiles in ascending rank, so a special form of a product comes before the general one. */
  readonly rank: number;
  /** The settings with which the store is less available or less durable. Each row sees the rule as the earlier ones left it. */
  readonly settingRows?: readonly SettingRow[];
  /** Set if some probes need other members, so that pods which start in order can wait for each other. */
  readonly peerProbe?: PeerProbe;
};
