/** Builds only the filters of a profile, for callers that check where a pod fits without scheduling it. */
import { present } from "../../base/assert.ts";
import { withOwnShortcuts } from "../fast/plugin-shortcuts.ts";
import type { SchedulerCache } from "./cache.ts";
import { FilterRunner } from "./filter-runner.ts";
import { gpuFit } from "./gpu-fit.ts";
import { Nominator } from "./nominator.ts";
import type { PluginContext, PluginFactory } from "./plugin.ts";
import type { ProfileSpec } from "./profile-spec.ts";

/**
 * Creates the profile's Filter plugins and returns a runner for them. `registry` must contain every plugin
 * that the profile names. The filters see no nominated pods. See {@link FilterRunner} for `indexedCache`.
 */
export function filtersOf(
  profile: ProfileSpec,
  registry: ReadonlyMap<string, PluginFactory>,
  context: PluginContext,
  indexedCache?: SchedulerCache,
): FilterRunner {
  const plugins = profile.plugins
    .filter(({ filter }) => filter)
    .map(({ name }) => {
      const factory = present(registry.get(name), `plugin ${name} is in the registry`);
      return withOwnShortcuts(
        factory.create(profile.args[name], { ...context, kubernetesVersion: profile.kubernetesVersion }),
        factory,
      );
    })
    .filter((plugin) => (plugin.preFilter ?? plugin.filter) !== undefined);
  return new FilterRunner([...plugins, gpuFit(profile)], new Nominator(), indexedCache);
}
