// The namespace shop: a second tenant, whose sets the tests make, break and delete.
import {apply, get, kubectl, patch, until} from './cluster.js';

const packages = (kubelet) => [
  {name: 'runtime', versionRef: {name: 'containerd-1.7.20'}},
  {name: 'kubelet', versionRef: {name: kubelet}},
];
export const setOf = (name) => get(`machineset ${name} -n shop`);
export const machinesOf = async (name) => (await get(`machines.endstate.dev -n shop -l pool=${name}`)).items;
export const changeKubelet = (name, kubelet) =>
  patch(`machineset ${name} -n shop`, {spec: {template: {spec: {packages: packages(kubelet)}}}});
export const untilSet = (name, what, holds) => until(`${name} ${what}`, async () => holds((await setOf(name)).status ?? {}));
export const waitsForPromotion = (status) => status.conditions?.some((c) => c.reason === 'WaitingForPromotion');

// Deletes the sets of earlier cases, and makes this one. Its first step waits for a promotion.
export async function newSet(name, replicas, rollout = {}) {
  await kubectl('delete machinesets --all -n shop --cascade=foreground --timeout 90s');
  await apply(
    JSON.stringify({
      apiVersion: 'endstate.dev/v1alpha1',
      kind: 'MachineSet',
      metadata: {name, namespace: 'shop'},
      spec: {
        clusterName: 'store',
        replicas,
        selector: {matchLabels: {pool: name}},
        template: {metadata: {labels: {pool: name}}, spec: {packages: packages('kubelet-1.34.3')}},
        rollout: {
          maxUnavailable: 2,
          steps: [
            {name: 'canary', updated: 1, pause: {type: 'Promotion'}},
            {name: 'all', updated: '100%'},
          ],
          ...rollout,
        },
      },
    }),
  );
  await untilSet(name, 'is ready', (status) => status.availableReplicas === replicas);
}

export async function openShop() {
  const {spec} = await get('machinepackageversion kubelet-1.34.4');
  await apply(`
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: store, namespace: shop}
spec: {controlPlane: {type: External}}
---
apiVersion: endstate.dev/v1alpha1
kind: RepairPolicy
metadata: {name: by-hand, namespace: shop}
spec:
  mode: Observe
  maxUnhealthy: 100%
  rules: [{name: any, when: [{type: AnySign, forSeconds: 3600}], workflow: [{step: Escalate}, {step: Isolate}, {step: Escalate}]}]
---
apiVersion: endstate.dev/v1alpha1
kind: MachinePackageVersion
metadata: {name: kubelet-sick, annotations: {fleet.endstate.dev/fault: NodeNotReady}}
spec: ${JSON.stringify({...spec, version: '1.34.7'})}`);
  await newSet('tills', 3);
}
