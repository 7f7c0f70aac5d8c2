/**
 * Keeps user-defined plugins from inheriting the optimisations of built-in ones. The members in `SHORTCUTS`
 * let the fast scan avoid calling a plugin for each node, and they are valid only for the plugin
 * that defines them. A modified copy such as `{ ...plugin, filter }` would inherit them, and its own `filter`
 * would never be called.
 */
import type { Plugin, PluginFactory } from "../framework/plugin.ts";

const SHORTCUTS = ["grouped", "nodeLabelsAsked", "podFactsAsked"] as const;
/**
 * Each sampled placement creates new plugins. A WeakMap with so many short-lived keys would be slow, so the owner is
 * a hidden property of the member.
 */
const OWNER = Symbol("owner");

/**
 * Wraps the factory of a built-in plugin. For each plugin that it creates, the wrapper records that this
 * factory owns the PostFilter and the members that let the scheduler skip per-node calls (`SHORTCUTS`).
 */
export function markBuiltIn(factory: PluginFactory): PluginFactory {
  const owner: PluginFactory = {
    ...factory,
    create: (args, context) => {
      const plugin = factory.create(args, context);
      for (const name of SHORTCUTS) if (plugin[name] !== undefined) setOwner(plugin[name], owner);
      if (plugin.postFilter !== undefined) setOwner(plugin.postFilter, owner);
      return plugin;
    },
  };
  return owner;
}

/**
 * Returns the plugin without any optimisations that it copied from a built-in plugin of another factory.
 * These are the members in `SHORTCUTS`, which let the scheduler skip per-node calls.
 */
export function withOwnShortcuts(plugin: Plugin, factory: PluginFactory): Plugin {
  const inherited = SHORTCUTS.filter(
    (name) => plugin[name] !== undefined && (ownerOf(plugin[name]) ?? factory) !== factory,
  );
  if (inherited.length === 0) return plugin;
  return Object.create(
    plugin,
    Object.fromEntries(inherited.map((name) => [name, { value: undefined }])),
  ) as Plugin;
}

/**
 * Returns true if the plugin's PostFilter is a built-in one. A user-defined PostFilter may call a built-in
 * one with different nodes or filters, so it must not get the shortcuts of dry-run-shortcuts.ts.
 */
export function hasBuiltInPostFilter({ postFilter }: Plugin): boolean {
  return postFilter !== undefined && ownerOf(postFilter) !== undefined;
}

/** The property is not enumerable, so a copy of the member does not get it. */
function setOwner(member: object, owner: PluginFactory): void {
  Object.defineProperty(member, OWNER, { value: owner, configurable: true });
}

function ownerOf(member: object): PluginFactory | undefined {
  return Object.hasOwn(member, OWNER) ? (member as Record<typeof OWNER, PluginFactory>)[OWNER] : undefined;
}
