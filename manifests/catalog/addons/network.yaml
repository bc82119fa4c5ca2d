# kube-router gives pods their addresses, exchanges routes with other nodes by BGP, and enforces NetworkPolicies. IPv4 only.
name: network
templated: true
values:
- name: overlay
  default: "true"
  pattern: ^(true|false)$
  description: Whether pods' packets are wrapped in IP-in-IP. With false, your routers must know the pods' ranges of other subnets.
- name: overlayType
  default: subnet
  pattern: ^(subnet|full)$
  description: Between which nodes the overlay is used. subnet means between those in different subnets, and full between all.
- name: reflectors
  default: ""
  pattern: ^[2-9]?$
  description: The number of nodes that reflect routes to all others. Without it, each node has a session with every other.
- name: maxUnavailable
  default: 5%
  pattern: ^([1-9][0-9]{0,3}|[1-9][0-9]?%|100%)$
  description: The number or share of nodes whose pod is replaced at the same time.
manifest: |
  apiVersion: v1
  kind: ServiceAccount
  metadata: {name: kube-router, namespace: kube-system}
  ---
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata: {name: kube-router}
  rules:
  - {apiGroups: [""], resources: [namespaces, pods, services, endpoints], verbs: [list, watch]}
  - {apiGroups: [""], resources: [nodes], verbs: [get, list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list, watch]}
  ---
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: kube-router}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kube-router}
  subjects: [{kind: ServiceAccount, name: kube-router, namespace: kube-system}]
  ---
  apiVersion: apps/v1
  kind: DaemonSet
  metadata: {name: kube-router, namespace: kube-system, labels: {k8s-app: kube-router}}
  spec:
    selector: {matchLabels: {k8s-app: kube-router}}
    minReadySeconds: 5
    updateStrategy:
      type: RollingUpdate
      rollingUpdate:
        maxUnavailable: ${endstate.values.maxUnavailable}
    template:
      metadata:
        labels: {k8s-app: kube-router, endstate.dev/readiness-gate: addon.network}
        annotations: {endstate.dev/trust: "${endstate.trust}"}
      spec:
        serviceAccountName: kube-router
        priorityClassName: system-node-critical
        hostNetwork: true
        dnsPolicy: Default
        nodeSelector: {kubernetes.io/os: linux}
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms: [{matchExpressions: [{key: endstate.dev/route-reflector, operator: DoesNotExist}]}]
        tolerations: [{operator: Exists}]
        initContainers:
        # kube-router saves and restores the whole filter table, which drops the chains that kube-proxy creates in between. kube-proxy
        # doesn't repeat a first sync that fails, and still reports that it is healthy. So after a boot, kube-router waits for that sync.
        #
        # kube-router adds the node's range to this file, and never removes one. A host that is used again may have another range, so each
        # pod starts with a clean file. Running pods don't need it, and the kubelet repeats the start of one that falls into the gap.
        #
        # kube-router masquerades what goes to a node that isn't on its list yet, and NetworkPolicies then reject it. It renews the list only
        # every 5 minutes, and some versions put the old one back. The rule exempts all traffic between pods, unless kube-proxy (0x4000) or
        # portmap (0x2000) has marked it. The package cni-plugins finds it by its comment when the host is freed.
        - name: cni-config
          image: "${catalog.image.kube-router}"
          command:
          - /bin/sh
          - -ec
          - |
            if [ -z "$POD_RANGE" ]; then
              echo "The Cluster has no spec.clusterNetwork.pods. Create it with one, or disable the add-on network." >&2
              exit 1
            fi
            if ! iptables -w -n -L KUBE-ROUTER-FORWARD >/dev/null 2>&1; then
              timeout 30 sh -c 'until wget -Y off -qO- http://127.0.0.1:10249/metrics 2>/dev/null | grep -v IPv6 |
                grep -q "^kubeproxy_sync_proxy_rules_last_timestamp_seconds.* [1-9]"; do sleep 1; done' &&
                echo "kube-proxy has written its rules." || echo "kube-proxy hasn't reported its rules within 30 s." >&2
            fi
            cd /etc/cni/net.d
            printf '%s\n' "$CONFIG" >.kuberouter.part
            mv .kuberouter.part 10-kuberouter.conflist
            rule="POSTROUTING -s $POD_RANGE -d $POD_RANGE -m mark --mark 0/0x6000 -m comment --comment kube-router-pods -j RETURN"
            iptables -w -t nat -C $rule 2>/dev/null || iptables -w -t nat -I $rule || echo "Traffic to new nodes may be masqueraded." >&2
          env:
          - {name: POD_RANGE, value: "${endstate.podCIDR}"}
          - name: CONFIG
            value: |-
              {"cniVersion": "1.0.0", "name": "kube-router", "plugins": [
                {"type": "bridge", "name": "kubernetes", "bridge": "kube-bridge", "isDefaultGateway": true, "hairpinMode": true,
                 "forceAddress": true, "ipam": {"type": "host-local"}},
                {"type": "portmap", "capabilities": {"portMappings": true}}]}
          resources: {requests: {cpu: 10m, memory: 16Mi}}
          securityContext: {privileged: true}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts: [{name: cni, mountPath: /etc/cni/net.d}, {name: xtables-lock, mountPath: /run/xtables.lock}]
        containers:
        - name: kube-router
          image: "${catalog.image.kube-router}"
          # With reflectors, a node is a peer only once endstate has annotated it, and the others notice that at their next sync. Routes
          # outlast all reflectors long enough for endstate to choose others.
          #
          # kube-router writes the rule that lets pods out only at its start, and firewalld 1.3 removes all rules at a reload. So it is
          # ended when a rule that it once had is gone, after kube-proxy has written its own again, which it does within 30 s.
          command:
          - /bin/sh
          - -c
          - |
            rule="POSTROUTING -s $POD_RANGE -d $POD_RANGE -m mark --mark 0/0x6000 -m comment --comment kube-router-pods -j RETURN"
            masquerades() { iptables -w -t nat -S POSTROUTING 2>/dev/null | grep -q kube-router-pod-subnets; }
            is_flushed() { iptables -w -t nat -S POSTROUTING >/dev/null 2>&1 && ! masquerades; }
            {
              until grep -qs ':00B3 [0:]* 0A ' /proc/net/tcp* && masquerades; do sleep 2; done
              until is_flushed && sleep 2 && is_flushed; do sleep 5; done
              echo "The node's rules of iptables were removed, as by a reload of firewalld. kube-router starts again." >&2
              timeout 40 sh -c 'until iptables -w -t nat -S KUBE-SERVICES >/dev/null 2>&1; do sleep 1; done'
              iptables -w -t nat -C $rule 2>/dev/null || iptables -w -t nat -I $rule
              kill 1
            } &
            exec kube-router ${REFLECTORS:+--nodes-full-mesh=false --routes-sync-period=30s --bgp-graceful-restart-time=10m} "$@"
          - kube-router
          args:
          - --run-router=true
          - --run-firewall=true
          - --run-service-proxy=false
          - --service-cluster-ip-range=${endstate.serviceCIDR}
          - --enable-overlay=${endstate.values.overlay}
          - --overlay-type=${endstate.values.overlayType}
          # The other nodes keep their routes while this pod is replaced. A node that is down delays this one's routes by 10 s, not 6 min.
          - --bgp-graceful-restart=true
          - --bgp-graceful-restart-deferral-time=10s
          - --disable-source-dest-check=false
          env:
          - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
          - {name: POD_RANGE, value: "${endstate.podCIDR}"}
          - {name: REFLECTORS, value: "${endstate.values.reflectors}"}
          - {name: KUBE_ROUTER_CNI_CONF_FILE, value: /etc/cni/net.d/10-kuberouter.conflist}
          - {name: KUBERNETES_SERVICE_HOST, value: "${endstate.apiHost}"}
          - {name: KUBERNETES_SERVICE_PORT, value: "${endstate.apiPort}"}
          ports: [{name: bgp, containerPort: 179}] # the pod of a node's new role waits until the former one has ended
          # /healthz answers from the first moment. The port of BGP (00B3) listens (0A) when the node is set up, and in a full mesh peers
          # connect within 10 s. A reflector's client needs a session (01).
          startupProbe:
            exec:
              command:
              - /bin/sh
              - -c
              - grep -qs ':00B3 [0:]* 0A ' /proc/net/tcp* && { [ -z "$REFLECTORS" ] || grep -Eqs ':00B3 ([0-9A-F:]+ )?01 ' /proc/net/tcp*; }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          readinessProbe:
            {httpGet: {path: /healthz, port: 20244}, initialDelaySeconds: 10, periodSeconds: 3, timeoutSeconds: 5, failureThreshold: 10}
          livenessProbe: {httpGet: {path: /healthz, port: 20244}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
          resources: {requests: {cpu: 50m, memory: 96Mi}}
          securityContext: {privileged: true}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
          - {name: cni, mountPath: /etc/cni/net.d}
          - {name: xtables-lock, mountPath: /run/xtables.lock}
          - {name: modules, mountPath: /lib/modules, readOnly: true}
        volumes:
        - {name: cni, hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}}
        - {name: xtables-lock, hostPath: {path: /run/xtables.lock, type: FileOrCreate}}
        - {name: modules, hostPath: {path: /lib/modules}}
  ---
  # The same on the nodes that endstate has labelled. kube-router reads its role only at its start.
  apiVersion: apps/v1
  kind: DaemonSet
  metadata: {name: kube-router-reflector, namespace: kube-system, labels: {k8s-app: kube-router-reflector}}
  spec:
    selector: {matchLabels: {k8s-app: kube-router-reflector}}
    minReadySeconds: 30
    updateStrategy:
      type: RollingUpdate
      rollingUpdate:
        maxUnavailable: 1
    template:
      metadata:
        labels: {k8s-app: kube-router-reflector, endstate.dev/readiness-gate: addon.network}
        annotations: {endstate.dev/trust: "${endstate.trust}"}
      spec:
        serviceAccountName: kube-router
        priorityClassName: system-node-critical
        hostNetwork: true
        dnsPolicy: Default
        nodeSelector: {kubernetes.io/os: linux}
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms: [{matchExpressions: [{key: endstate.dev/route-reflector, operator: Exists}]}]
        tolerations: [{operator: Exists}]
        initContainers:
        - name: cni-config
          image: "${catalog.image.kube-router}"
          command:
          - /bin/sh
          - -ec
          - |
            if [ -z "$POD_RANGE" ]; then
              echo "The Cluster has no spec.clusterNetwork.pods. Create it with one, or disable the add-on network." >&2
              exit 1
            fi
            if ! iptables -w -n -L KUBE-ROUTER-FORWARD >/dev/null 2>&1; then
              timeout 30 sh -c 'until wget -Y off -qO- http://127.0.0.1:10249/metrics 2>/dev/null | grep -v IPv6 |
                grep -q "^kubeproxy_sync_proxy_rules_last_timestamp_seconds.* [1-9]"; do sleep 1; done' &&
                echo "kube-proxy has written its rules." || echo "kube-proxy hasn't reported its rules within 30 s." >&2
            fi
            cd /etc/cni/net.d
            printf '%s\n' "$CONFIG" >.kuberouter.part
            mv .kuberouter.part 10-kuberouter.conflist
            rule="POSTROUTING -s $POD_RANGE -d $POD_RANGE -m mark --mark 0/0x6000 -m comment --comment kube-router-pods -j RETURN"
            iptables -w -t nat -C $rule 2>/dev/null || iptables -w -t nat -I $rule || echo "Traffic to new nodes may be masqueraded." >&2
          env:
          - {name: POD_RANGE, value: "${endstate.podCIDR}"}
          - name: CONFIG
            value: |-
              {"cniVersion": "1.0.0", "name": "kube-router", "plugins": [
                {"type": "bridge", "name": "kubernetes", "bridge": "kube-bridge", "isDefaultGateway": true, "hairpinMode": true,
                 "forceAddress": true, "ipam": {"type": "host-local"}},
                {"type": "portmap", "capabilities": {"portMappings": true}}]}
          resources: {requests: {cpu: 10m, memory: 16Mi}}
          securityContext: {privileged: true}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts: [{name: cni, mountPath: /etc/cni/net.d}, {name: xtables-lock, mountPath: /run/xtables.lock}]
        containers:
        - name: kube-router
          image: "${catalog.image.kube-router}"
          command:
          - /bin/sh
          - -c
          - |
            rule="POSTROUTING -s $POD_RANGE -d $POD_RANGE -m mark --mark 0/0x6000 -m comment --comment kube-router-pods -j RETURN"
            masquerades() { iptables -w -t nat -S POSTROUTING 2>/dev/null | grep -q kube-router-pod-subnets; }
            is_flushed() { iptables -w -t nat -S POSTROUTING >/dev/null 2>&1 && ! masquerades; }
            {
              until grep -qs ':00B3 [0:]* 0A ' /proc/net/tcp* && masquerades; do sleep 2; done
              until is_flushed && sleep 2 && is_flushed; do sleep 5; done
              echo "The node's rules of iptables were removed, as by a reload of firewalld. kube-router starts again." >&2
              timeout 40 sh -c 'until iptables -w -t nat -S KUBE-SERVICES >/dev/null 2>&1; do sleep 1; done'
              iptables -w -t nat -C $rule 2>/dev/null || iptables -w -t nat -I $rule
              kill 1
            } &
            exec kube-router ${REFLECTORS:+--nodes-full-mesh=false --routes-sync-period=30s --bgp-graceful-restart-time=10m} "$@"
          - kube-router
          args:
          - --run-router=true
          - --run-firewall=true
          - --run-service-proxy=false
          - --service-cluster-ip-range=${endstate.serviceCIDR}
          - --enable-overlay=${endstate.values.overlay}
          - --overlay-type=${endstate.values.overlayType}
          - --bgp-graceful-restart=true
          - --bgp-graceful-restart-deferral-time=10s
          - --disable-source-dest-check=false
          env:
          - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
          - {name: POD_RANGE, value: "${endstate.podCIDR}"}
          - {name: REFLECTORS, value: "${endstate.values.reflectors}"}
          - {name: KUBE_ROUTER_CNI_CONF_FILE, value: /etc/cni/net.d/10-kuberouter.conflist}
          - {name: KUBERNETES_SERVICE_HOST, value: "${endstate.apiHost}"}
          - {name: KUBERNETES_SERVICE_PORT, value: "${endstate.apiPort}"}
          ports: [{name: bgp, containerPort: 179}]
          startupProbe:
            exec:
              command:
              - /bin/sh
              - -c
              # A cluster's first node finds no peer.
              - >-
                grep -qs ':00B3 [0:]* 0A ' /proc/net/tcp* && echo >>/run/probes &&
                { [ "$(wc -l </run/probes)" -gt 20 ] || grep -Eqs ':00B3 ([0-9A-F:]+ )?01 ' /proc/net/tcp*; }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          readinessProbe:
            {httpGet: {path: /healthz, port: 20244}, initialDelaySeconds: 10, periodSeconds: 3, timeoutSeconds: 5, failureThreshold: 10}
          livenessProbe: {httpGet: {path: /healthz, port: 20244}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
          resources: {requests: {cpu: 250m, memory: 256Mi}}
          securityContext: {privileged: true}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
          - {name: cni, mountPath: /etc/cni/net.d}
          - {name: xtables-lock, mountPath: /run/xtables.lock}
          - {name: modules, mountPath: /lib/modules, readOnly: true}
        volumes:
        - {name: cni, hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}}
        - {name: xtables-lock, hostPath: {path: /run/xtables.lock, type: FileOrCreate}}
        - {name: modules, hostPath: {path: /lib/modules}}
