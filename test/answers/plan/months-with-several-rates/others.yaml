{ apiVersion: apps/v1, kind: Deployment, metadata: { namespace: shop, name: cart }, spec: { replicas: 2, selector: { matchLabels: { app: cart } }, template: { metadata: { labels: { app: cart } }, spec: { containers: [{ name: main, image: app, resources: { requests: { cpu: "100m" } } }] } } } }
---
{ apiVersion: apps/v1, kind: StatefulSet, metadata: { namespace: shop, name: db }, spec: { replicas: 1, selector: { matchLabels: { app: db } }, template: { metadata: { labels: { app: db } }, spec: { containers: [{ name: main, image: app, resources: { requests: { cpu: "1" } } }] } } } }
---
{ apiVersion: apps/v1, kind: Deployment, metadata: { namespace: tools, name: wiki }, spec: { replicas: 4, selector: { matchLabels: { app: wiki } }, template: { metadata: { labels: { app: wiki } }, spec: { containers: [{ name: main, image: app, resources: { requests: { cpu: "100m" } } }] } } } }
---
{ apiVersion: apps/v1, kind: Deployment, metadata: { namespace: tools, name: operator }, spec: { replicas: 1, selector: { matchLabels: { app: operator } }, template: { metadata: { labels: { app: operator } }, spec: { containers: [{ name: main, image: app, resources: { requests: { cpu: "100m" } } }] } } } }
---
{ apiVersion: apps/v1, kind: Deployment, metadata: { namespace: kube-system, name: dns }, spec: { replicas: 2, selector: { matchLabels: { app: dns } }, template: { metadata: { labels: { app: dns } }, spec: { containers: [{ name: main, image: app, resources: { requests: { cpu: "100m" } } }] } } } }
---
{ apiVersion: v1, kind: Pod, metadata: { name: lone }, spec: { containers: [{ name: main, image: app }] } }
---
{ apiVersion: v1, kind: ResourceQuota, metadata: { name: team, namespace: shop }, spec: { hard: { pods: "5" } } }
