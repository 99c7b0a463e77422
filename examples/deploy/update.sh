#!/bin/sh
# Replaces the outdated pods of kubernetes.yaml, after `kubectl apply` or `kubectl rollout restart`.
# It evicts pods instead of deleting them, so the PodDisruptionBudget blocks it while another pod is not ready.
# It may be interrupted and run again.
set -eu
if [ $# -lt 1 ] || [ $# -gt 2 ]; then
  echo "usage: $0 NAMESPACE [SECONDS]" >&2
  exit 2
fi
namespace=$1
deadline=$(($(date +%s) + ${2:-1800}))
get() { kubectl --namespace "$namespace" get "$@"; }
field() { get statefulset orders -o "jsonpath={$1}"; }
pause() {
  if [ "$(date +%s)" -ge "$deadline" ]; then
    echo "$0: the time is over, and $1; ask \`raftlog status\`" >&2
    exit 1
  fi
  echo "waiting: $1"
  sleep "${PAUSE_SECONDS:-5}"
}
# Explains how to unblock a stuck update. The operator must decide, because the PodDisruptionBudget
# cannot distinguish a broken pod from a pod that is not ready but still votes.
way_out() {
  ready=$(field .status.readyReplicas)
  if [ $(($(field .spec.replicas) - ${ready:-0})) -ge 2 ]; then
    printf '. %s' "Two or more pods are not ready, so no running pod may be evicted" \
      "If they need the new version, replace those that are not ready, one at a time" \
      "\`kubectl --namespace $namespace delete pod NAME\` keeps the pod's data"
  fi
}

# Fail if the PodDisruptionBudget is missing, because every eviction would then be allowed.
get poddisruptionbudget orders >/dev/null
generation=$(field .metadata.generation)
until [ "$(field .status.observedGeneration)" -ge "$generation" ]; do
  pause "Kubernetes has not seen the change"
done

while :; do
  revision=$(field .status.updateRevision)
  pods=$(get pods -l "app=orders,controller-revision-hash!=$revision" \
    -o 'jsonpath={range .items[*]}{.metadata.name},{.metadata.uid},{.metadata.deletionTimestamp}{"\n"}{end}')
  [ -n "$pods" ] || break
  outdated=$(echo "$pods" | cut -d , -f 1 | paste -s -d ' ' -)
  # Try every outdated pod. The budget may allow only a particular pod, such as one that a bad version keeps unready.
  echo "$pods" | while IFS=, read -r pod uid terminating; do
    [ -z "$terminating" ] || continue
    # The uid precondition prevents evicting the replacement pod, which has the same name.
    eviction='{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"'$pod'"},'
    eviction=$eviction'"deleteOptions":{"preconditions":{"uid":"'$uid'"}}}'
    if echo "$eviction" | kubectl create --raw "/api/v1/namespaces/$namespace/pods/$pod/eviction" -f - >/dev/null; then
      break
    fi
  done
  pause "these pods are outdated: $outdated$(way_out)"
done

replicas=$(field .spec.replicas)
until [ "$(field '.status.updatedReplicas} {.status.readyReplicas')" = "$replicas $replicas" ]; do
  pause "not all pods are ready"
done
echo "all $replicas pods are up to date and ready"
