import { describe, expect, it } from "vitest";
import { podSecurityOf } from "../../src/kube/read/kinds/pod-security.ts";

function levelOf(pod: object, context: object = { runAsNonRoot: true }, container: object = {}) {
  const securityContext = {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    seccompProfile: { type: "RuntimeDefault" },
    ...context,
  };
  return podSecurityOf({ ...pod, containers: [{ securityContext, ...container }] })?.level;
}

describe("the Pod Security level", () => {
  it("is restricted with an image volume, and for root in a user namespace", () => {
    expect(levelOf({ volumes: [{ name: "model", image: { reference: "model:1" } }] })).toBe("restricted");
    expect(levelOf({ hostUsers: false }, { runAsUser: 0 })).toBe("restricted");
    expect(levelOf({}, {})).toBe("baseline");
  });

  it.each([{ runAsUser: 0 }, { runAsNonRoot: false }])(
    "counts the pod's %o although a container overrides it",
    (pod) => {
      expect(levelOf({ securityContext: pod }, { runAsNonRoot: true, runAsUser: 1000 })).toBe("baseline");
    },
  );

  it.each([
    [{ sysctls: [{ name: "net.core.somaxconn", value: "1024" }] }, "privileged"],
    [{ sysctls: [{ name: "net.ipv4.tcp_keepalive_time", value: "60" }] }, "restricted"],
    [{ appArmorProfile: { type: "Unconfined" } }, "privileged"],
    [{ seLinuxOptions: { type: "spc_t" } }, "privileged"],
    [{ seLinuxOptions: { role: "system_r" } }, "privileged"],
    [{ seLinuxOptions: { level: "s0:c1" } }, "restricted"],
    [{ windowsOptions: { hostProcess: true } }, "privileged"],
  ])("with %j is %s", (securityContext, level) => {
    expect(levelOf({ securityContext })).toBe(level);
  });

  it("allows an unmasked /proc only in a user namespace, and only at the baseline", () => {
    expect(levelOf({}, { procMount: "Unmasked" })).toBe("privileged");
    expect(levelOf({ hostUsers: false }, { procMount: "Unmasked" })).toBe("baseline");
  });

  it("ignores a volume source that is null", () => {
    expect(levelOf({ volumes: [{ name: "tmp", nfs: null, emptyDir: {} }] })).toBe("restricted");
  });

  it("is privileged if a probe or a hook names a host", () => {
    const handler = { httpGet: { host: "example.com", port: 80 } };
    expect(levelOf({}, undefined, { livenessProbe: handler })).toBe("privileged");
    expect(levelOf({}, undefined, { lifecycle: { preStop: handler } })).toBe("privileged");
  });
});
