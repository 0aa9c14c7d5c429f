# Argo CD's health check for Ashlar: docs/operations/health.md. An administrator of Argo CD applies it:
#   kubectl -n argocd patch configmap argocd-cm --patch-file gitops/argocd/health.yaml
# A script replaces the built-in check of all StatefulSets, so `builtin` repeats that check for the others.
# If you have a script of your own for them, put it in place of the last line. `rollout install` does that.
data:
  resource.customizations.health.apps_StatefulSet: |
    local status = obj.status or {}
    local annotations = obj.metadata.annotations or {}
    local replicas, ready, updated = obj.spec.replicas, status.readyReplicas or 0, status.updatedReplicas or 0
    local function progressing(message) return {status = "Progressing", message = message} end
    local function healthy(message) return {status = "Healthy", message = message} end
    local function degraded(message) return {status = "Degraded", message = message} end
    local isObserved = (status.observedGeneration or 0) > 0 and (obj.metadata.generation or 0) <= status.observedGeneration

    local function builtin()
      local strategy = obj.spec.updateStrategy or {}
      if not isObserved then return progressing("Waiting for statefulset spec update to be observed...") end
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

    local function reported(name) return annotations["status.ashlar.dev/" .. name] or "" end
    local function raised(name)
      return (tonumber(annotations["ashlar.dev/rollout-" .. name] or "") or 0) > (tonumber(reported(name)) or 0)
    end

    local function withDisks()
      local size = annotations["ashlar.dev/disk-size"] or ""
      if size == "" then return builtin() end
      local disks = reported("disk-size") == size and reported("disks") or "growing"
      if disks == "ready" then return builtin() end
      if disks == "growing" then return progressing("Waiting for the stores' claims to have " .. size) end
      return degraded("The claims cannot grow: " .. reported("disks-message"))
    end

    -- The coordinators' StatefulSet has the health of the cluster. Returns nothing while the cluster serves.
    local function ofCluster()
      -- A report is void once its writer's revision is replaced, since an older version would never update it.
      local writer = reported("health-revision")
      if writer == "" or (writer ~= status.currentRevision and writer ~= status.updateRevision) then return nil end
      -- A commit is one generation later, and a stop with a start two.
      local age = obj.metadata.generation - (tonumber(reported("health-generation")) or -1)
      -- Nobody reports without a quorum, so the leader leaves its size here while that many pods are ready.
      local quorum = tonumber(reported("health-quorum")) or 0
      local isPlanned = replicas <= 2 and status.currentRevision ~= status.updateRevision
      if (age == 0 or age == 1) and ready < quorum and 2 * ready <= replicas and not isPlanned then
        return degraded("The coordinators have no quorum: " .. ready .. " of " .. replicas .. " are ready. Writes " ..
          "fail if most stores are down too. Bring the pods or their nodes back, and delete no claim. See " ..
          "`kubectl -n " .. (obj.metadata.namespace or "ashlar") .. " get pods -o wide`, and for lost disks " ..
          "docs/operations/restore.md#a-lost-quorum." ..
          (reported("health") == "degraded" and " The last report: " .. reported("health-message") or ""))
      end
      if age ~= 0 then return progressing("Waiting for the leading coordinator to report the cluster's health") end
      if reported("health") == "degraded" then return degraded(reported("health-message")) end
      if reported("health") ~= "healthy" then return progressing(reported("health-message")) end
    end

    local function ofRollout()
      if annotations["ashlar.dev/rollout"] ~= "automatic" then return withDisks() end
      if reported("revision") ~= status.updateRevision or
        (reported("phase") == "complete" and status.currentRevision ~= status.updateRevision) or
        (reported("step") ~= "misconfigured" and (raised("retry") or raised("skip"))) then
        return progressing("Waiting for the leading coordinator to start the rollout")
      end
      if reported("phase") == "complete" then return withDisks() end
      if reported("phase") == "progressing" and withDisks().status == "Degraded" then return withDisks() end
      -- Argo CD refreshes the message only when the health changes, so a step would soon be out of date.
      if reported("phase") == "progressing" then return progressing("The leading coordinator is rolling out the stores") end
      return degraded("The rollout is " .. reported("phase") .. ": " .. reported("message"))
    end

    -- An overlay's `commonLabels` can replace the label, so the annotations count too.
    if ((obj.spec.selector or {}).matchLabels or {})["app.kubernetes.io/part-of"] == "ashlar" or
      annotations["ashlar.dev/rollout"] or annotations["ashlar.dev/disk-size"] or reported("health") ~= "" then
      if not isObserved then return builtin() end
      if replicas ~= 0 then return ofCluster() or ofRollout() end
      if (status.replicas or 0) > 0 then return progressing("Waiting for the pods to stop") end
      return {status = "Suspended", message = "Stopped: the StatefulSet has no replicas. If a restore was " ..
        "interrupted, run `rollout restore` again; otherwise revert the commit that stopped it."}
    end
    -- The StatefulSets of other applications:
    return builtin()
