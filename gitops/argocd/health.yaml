# Argo CD's health check for Ashlar: docs/operations/health.md. An administrator of Argo CD applies it:
#   kubectl -n argocd patch configmap argocd-cm --patch-file gitops/argocd/health.yaml
# A script replaces the built-in check of all StatefulSets, so `builtin` repeats that check for the others.
data:
  resource.customizations.health.apps_StatefulSet: |
    local status = obj.status or {}
    local annotations = obj.metadata.annotations or {}
    local replicas, ready, updated = obj.spec.replicas, status.readyReplicas or 0, status.updatedReplicas or 0
    local function progressing(message) return {status = "Progressing", message = message} end
    local function healthy(message) return {status = "Healthy", message = message} end

    local function builtin()
      local strategy = obj.spec.updateStrategy or {}
      if replicas and ready < replicas then
        return progressing("Waiting for " .. (replicas - ready) .. " pods to be ready...")
      end
      if strategy.type == "RollingUpdate" and strategy.rollingUpdate then
        local partition = strategy.rollingUpdate.partition
        if replicas and partition and updated < replicas - partition then
          return progressing("Waiting for partitioned roll out to finish: " .. updated .. " out of " ..
            (replicas - partition) .. " new pods have been updated...")
        end
        return healthy("partitioned roll out complete: " .. updated .. " new pods have been updated...")
      end
      if strategy.type == "OnDelete" then return healthy("statefulset has " .. ready .. " ready pods") end
      local revision = " pods at revision " .. (status.updateRevision or "") .. "..."
      if status.updateRevision ~= status.currentRevision then
        return progressing("waiting for statefulset rolling update to complete " .. updated .. revision)
      end
      return healthy("statefulset rolling update complete " .. (status.currentReplicas or 0) .. revision)
    end

    local function rollout(name) return annotations["status.ashlar.dev/" .. name] or "" end
    local function raised(name)
      return (tonumber(annotations["ashlar.dev/rollout-" .. name] or "") or 0) > (tonumber(rollout(name)) or 0)
    end

    local function withDisks()
      local size = annotations["ashlar.dev/disk-size"] or ""
      if size == "" or replicas == 0 then return builtin() end
      local disks = rollout("disk-size") == size and rollout("disks") or "growing"
      if disks == "ready" then return builtin() end
      if disks == "growing" then return progressing("Waiting for the stores' claims to have " .. size) end
      return {status = "Degraded", message = "The claims cannot grow: " .. rollout("disks-message")}
    end

    if (status.observedGeneration or 0) == 0 or (obj.metadata.generation or 0) > status.observedGeneration then
      return progressing("Waiting for statefulset spec update to be observed...")
    end
    -- The coordinators' StatefulSet has the health of the cluster. It is void once its writer's revision is replaced,
    -- since an older version would never update it.
    local writer = rollout("health-revision")
    if replicas ~= 0 and writer ~= "" and (writer == status.currentRevision or writer == status.updateRevision) then
      if tonumber(rollout("health-generation")) ~= obj.metadata.generation then
        return progressing("Waiting for the leading coordinator to report the cluster's health")
      end
      if rollout("health") == "degraded" then return {status = "Degraded", message = rollout("health-message")} end
      if rollout("health") ~= "healthy" then return progressing(rollout("health-message")) end
    end
    if annotations["ashlar.dev/rollout"] ~= "automatic" or replicas == 0 then return withDisks() end
    if rollout("revision") ~= status.updateRevision or
      (rollout("phase") == "complete" and status.currentRevision ~= status.updateRevision) or
      (rollout("step") ~= "misconfigured" and (raised("retry") or raised("skip"))) then
      return progressing("Waiting for the leading coordinator to start the rollout")
    end
    if rollout("phase") == "complete" then return withDisks() end
    if rollout("phase") == "progressing" and withDisks().status == "Degraded" then return withDisks() end
    -- Argo CD refreshes the message only when the health changes, so a step would soon be out of date.
    if rollout("phase") == "progressing" then return progressing("The leading coordinator is rolling out the stores") end
    return {status = "Degraded", message = "The rollout is " .. rollout("phase") .. ": " .. rollout("message")}
