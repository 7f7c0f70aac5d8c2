/** The filters of a profile by themselves, for those who ask what fits without scheduling anything. */
import { present } from "../../base/assert.js";
import type { SchedulerCache } from "./cache.js";
import { FilterRunner } from "./filter-runner.js";
import { Nominator } from "./nominator.js";
import { withOwnShortcuts } from "./shortcuts.js";
import type { PluginContext, PluginFactory, ProfileSpec } from "./types.js";

/** `shelf`: every factory that the profile names, by name. No pod is nominated anywhere. `counted`: as for {@link FilterRunner}. */
export function filtersOf(
  profile: ProfileSpec,
  shelf: ReadonlyMap<string, PluginFactory>,
  context: PluginContext,
  counted?: SchedulerCache,
): FilterRunner {
  const plugins = profile.plugins
    .filter(({ filter }) => filter)
    .map(({ name }) => {
      const factory = present(shelf.get(name), `plugin ${name} is on the shelf`);
      return withOwnShortcuts(factory.create(profile.args[name], context), factory);
    })
    .filter((plugin) => (plugin.preFilter ?? plugin.filter) !== undefined);
  return new FilterRunner(plugins, new Nominator(), counted);
}
