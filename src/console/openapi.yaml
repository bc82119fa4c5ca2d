openapi: 3.1.0
info:
  title: The API of endstate's console
  version: v1
  description: |
    What the console's pages show and do. A reply has only what the caller may list in Kubernetes, and an action has only the caller's
    rights. Later releases may add fields, addresses and values of enumerations.

    While the console has no live data, replies carry the header Endstate-Stale-Since with the time of what they show.
servers: [{url: /api/v1}]
security: [{token: []}, {cookie: []}]
paths:
  /session:
    get:
      operationId: session
      summary: Who the caller is, and how fresh the data is
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Session'}}
        default: {$ref: '#/components/responses/Refusal'}
  /overview:
    get:
      operationId: overview
      summary: What needs a person, and all clusters and channels
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Overview'}}
        default: {$ref: '#/components/responses/Refusal'}
  /clusters/{namespace}/{name}:
    get:
      operationId: cluster
      summary: A Cluster with its sets and budgets
      parameters:
      - {$ref: '#/components/parameters/namespace'}
      - {$ref: '#/components/parameters/name'}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/ClusterPage'}}
        default: {$ref: '#/components/responses/Refusal'}
  /clusters/{namespace}/{name}/map:
    get:
      operationId: map
      summary: One short row for each Machine of a Cluster
      parameters:
      - {$ref: '#/components/parameters/namespace'}
      - {$ref: '#/components/parameters/name'}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/MachineMap'}}
        default: {$ref: '#/components/responses/Refusal'}
  /machinesets/{namespace}/{name}:
    get:
      operationId: rollout
      summary: A MachineSet with its rollout
      parameters:
      - {$ref: '#/components/parameters/namespace'}
      - {$ref: '#/components/parameters/name'}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/RolloutPage'}}
        default: {$ref: '#/components/responses/Refusal'}
  /machinesets/{namespace}/{name}/revisions:
    get:
      operationId: revisions
      summary: The recorded revisions of a MachineSet
      parameters:
      - {$ref: '#/components/parameters/namespace'}
      - {$ref: '#/components/parameters/name'}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Revisions'}}
        default: {$ref: '#/components/responses/Refusal'}
  /machines/{namespace}/{name}:
    get:
      operationId: machine
      summary: A Machine with its Host and Repairs
      parameters:
      - {$ref: '#/components/parameters/namespace'}
      - {$ref: '#/components/parameters/name'}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/MachinePage'}}
        default: {$ref: '#/components/responses/Refusal'}
  /channels/{name}:
    get:
      operationId: release
      summary: A ReleaseChannel with the state of each subscriber
      parameters:
      - {$ref: '#/components/parameters/name'}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/ReleasePage'}}
        default: {$ref: '#/components/responses/Refusal'}
  /channels/{name}/preview:
    get:
      operationId: releasePreview
      summary: The rest of the release, as `kubectl endstate diff` plays it
      parameters:
      - {$ref: '#/components/parameters/name'}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/ReleasePreview'}}
        default: {$ref: '#/components/responses/Refusal'}
  /repairs:
    get:
      operationId: repairs
      summary: The first 200 Repairs, those that need a person first, and the suspected common faults
      parameters:
      - {name: ended, in: query, description: "Also those that have ended.", schema: {type: boolean}}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/RepairsPage'}}
        default: {$ref: '#/components/responses/Refusal'}
  /repairs/{namespace}/{name}:
    get:
      operationId: repair
      summary: A Repair
      parameters:
      - {$ref: '#/components/parameters/namespace'}
      - {$ref: '#/components/parameters/name'}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/RepairPage'}}
        default: {$ref: '#/components/responses/Refusal'}
  /hosts:
    get:
      operationId: hosts
      summary: The inventory, 50 Hosts on a page
      parameters:
      - {name: q, in: query, description: "A text in any column, or the whole name of a rack.", schema: {type: string}}
      - {name: state, in: query, description: "Only Hosts in this state.", schema: {type: string}}
      - {name: namespace, in: query, description: "Only Hosts of this namespace.", schema: {type: string}}
      - {name: page, in: query, description: "From 1.", schema: {type: integer}}
      - {name: format, in: query, description: "All pages as CSV.", schema: {type: string, enum: [csv]}}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/HostsPage'}}
            text/csv: {schema: {type: string}}
        default: {$ref: '#/components/responses/Refusal'}
  /hosts/{namespace}/{name}:
    get:
      operationId: host
      summary: A Host
      parameters:
      - {$ref: '#/components/parameters/namespace'}
      - {$ref: '#/components/parameters/name'}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/HostPage'}}
        default: {$ref: '#/components/responses/Refusal'}
  /backups:
    get:
      operationId: backups
      summary: The BackupTargets and the ClusterRestores
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/BackupsPage'}}
        default: {$ref: '#/components/responses/Refusal'}
  /classes:
    get:
      operationId: classes
      summary: The ClusterClasses that are in force, with their Clusters
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/ClassesPage'}}
        default: {$ref: '#/components/responses/Refusal'}
  /calendar:
    get:
      operationId: calendar
      summary: The freezes and windows from yesterday until two weeks from now
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Calendar'}}
        default: {$ref: '#/components/responses/Refusal'}
  /search:
    get:
      operationId: search
      summary: At most 20 objects whose names contain a text
      parameters:
      - {name: q, in: query, description: "The text.", schema: {type: string}}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Found'}}
        default: {$ref: '#/components/responses/Refusal'}
  /events/{namespace}/{uid}:
    get:
      operationId: events
      summary: The newest 100 events of an object
      parameters:
      - {$ref: '#/components/parameters/namespace'}
      - {$ref: '#/components/parameters/uid'}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Events'}}
        default: {$ref: '#/components/responses/Refusal'}
  /rights:
    get:
      operationId: rights
      summary: Which rights of actions the caller has
      parameters:
      - {name: namespace, in: query, description: "Where; absent: in all namespaces.", schema: {type: string}}
      responses:
        '200':
          description: The page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Rights'}}
        default: {$ref: '#/components/responses/Refusal'}
  /stream:
    get:
      operationId: stream
      summary: Server-sent events with up to four pages, whenever they change, at most twice a second
      description: |
        `page` has {path, status, body}. After the first one of a map, `changes` has the same form, with the rows that differ and with
        `gone`. `freshness` comes at least every 3 s. `end` has a Refusal: the caller's credentials are no longer accepted. The answer is
        429 if there are too many streams. Events, revisions, rights and previews can't be followed.
      parameters:
      - {name: path, in: query, description: "Such as overview or hosts?q=r7.", schema: {type: array, items: {type: string}, maxItems: 4}}
      responses:
        '200': {description: The events., content: {text/event-stream: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Refusal'}
  /actions/preview:
    post:
      operationId: previewAction
      summary: What an action would do. The API server checks the write, and stores nothing
      requestBody: {$ref: '#/components/requestBodies/Action'}
      responses:
        '200': {$ref: '#/components/responses/Outcome'}
        default: {$ref: '#/components/responses/Refusal'}
  /actions:
    post:
      operationId: act
      summary: Carries out an action, and waits up to 10 s until the operator has taken it
      requestBody: {$ref: '#/components/requestBodies/Action'}
      responses:
        '200': {$ref: '#/components/responses/Outcome', description: "Done, or there was nothing to do."}
        '202': {$ref: '#/components/responses/Outcome', description: "Stored, but a pause holds it, or the operator hasn't answered."}
        '409': {$ref: '#/components/responses/Outcome', description: "Nothing was done: the digest is out of date. This is the new preview."}
        '422': {$ref: '#/components/responses/Outcome', description: The plugin or the API server has refused it.}
        default: {$ref: '#/components/responses/Refusal'}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: "With --team: a token that the meta cluster's API server accepts."}
    cookie: {type: apiKey, in: cookie, name: endstate-console-8642, description: "Otherwise: what the printed address sets, named by the port."}
  parameters:
    namespace: {name: namespace, in: path, required: true, schema: {type: string}}
    name: {name: name, in: path, required: true, schema: {type: string}}
    uid: {name: uid, in: path, required: true, schema: {type: string}}
  requestBodies:
    Action: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Action'}}}}
  responses:
    Outcome: {description: What the command has printed., content: {application/json: {schema: {$ref: '#/components/schemas/Outcome'}}}}
    Refusal:
      description: "400 a wrong request; 401 not signed in; 403 another origin; 404 it doesn't exist or may not be read; 429, 502, 503 try again."
      content: {application/json: {schema: {$ref: '#/components/schemas/Refusal'}}}
  schemas:
    Time: {type: [string, "null"], description: "RFC 3339; null: there is none."}
    Refusal:
      type: object
      additionalProperties: false
      required: [error]
      properties:
        error: {type: string}
        signIn: {type: string, enum: [Token, Address]}
    Freshness:
      type: object
      additionalProperties: false
      required: [time, staleSince, why]
      properties:
        time: {$ref: '#/components/schemas/Time'}
        staleSince: {$ref: '#/components/schemas/Time'}
        why: {type: string, description: "Why the data is stale; empty while it is live."}
    Session:
      type: object
      additionalProperties: false
      required: [user, version, forTeam, freshness]
      properties:
        user: {type: string}
        version: {type: string}
        forTeam: {type: boolean}
        freshness: {$ref: '#/components/schemas/Freshness'}
    Action:
      description: |
        MachineSet: pause, resume, promote, abort, retry, undo, scale. Cluster: pause, resume, abort. ReleaseChannel: pause, resume, undo,
        approve, reject. Machine: repair, reboot. Repair: acknowledge, release, cancel. Host: release, maintain, end-maintenance.
      type: object
      additionalProperties: false
      required: [action, kind, name]
      properties:
        action: {type: string}
        kind: {$ref: '#/components/schemas/Kind'}
        namespace: {type: string, description: "Absent for a ReleaseChannel."}
        name: {type: string}
        text: {type: string, description: "A comment or reason, at most 256 bytes."}
        replicas: {type: integer, description: "For scale."}
        to: {type: string, description: "For undo: a revision's number, or a release's id. Absent: as the plugin chooses."}
        wave: {type: string}
        gate: {type: string, enum: [Before, After]}
        release: {type: string, description: "For approve and reject: the id that the channel must have."}
        rule: {type: string, description: "For repair: RULE or POLICY/RULE."}
        digest: {type: string, description: "Of a preview: nothing is done if the action would now do something else."}
    Outcome:
      type: object
      additionalProperties: false
      required: [command, accepted, exitCode, output, notes]
      properties:
        command: {type: string, description: "The command that does the same."}
        accepted: {type: boolean, description: "It was stored or, in a preview, would be."}
        exitCode: {type: integer, description: "As docs/kubectl.md lists them."}
        output: {type: string}
        notes: {type: string}
        digest: {type: string}
        consequences: {type: string, description: "What `kubectl endstate diff` would print."}
    Rights:
      type: object
      additionalProperties: false
      required: [rights]
      properties:
        rights: {type: object, additionalProperties: {type: boolean}, description: "By names such as 'patch machinesets'."}
    Kind: {type: string, enum: [Cluster, MachineSet, Machine, Host, Repair, ReleaseChannel]}
    MachineHealth: {type: string, enum: [Down, Ailing, Unknown, Changing, Maintenance, Ready]}
    Hidden: {type: array, items: {type: string}, description: Kinds of which the caller may read nothing.}
    ObjectName:
      type: object
      additionalProperties: false
      required: [kind, namespace, name]
      properties:
        kind: {$ref: '#/components/schemas/Kind'}
        namespace: {type: string}
        name: {type: string}
    Found:
      type: object
      additionalProperties: false
      required: [found, count]
      properties:
        count: {type: integer, description: "All that match."}
        found: {type: array, items: {$ref: '#/components/schemas/ObjectName'}}
    Progress:
      type: object
      additionalProperties: false
      required: [verdict, message]
      properties:
        verdict: {type: string, enum: [UnderWay, Complete, Failed, Waiting]}
        message: {type: string}
    Concern:
      type: object
      additionalProperties: false
      description: A problem, as in `kubectl endstate status -o json`.
      required: [urgency, kind, namespace, name, title, reason, message, since, next]
      properties:
        urgency: {type: string, enum: [Critical, Warning, Waiting]}
        kind: {type: string, description: "That of an object, or Rack."}
        cluster: {type: string}
        clusters: {type: array, items: {type: string}, description: "If it concerns several."}
        holdsUp: {type: string}
        next: {type: string, description: "The command to run next."}
        namespace: {type: string}
        name: {type: string}
        title: {type: string}
        reason: {type: string}
        message: {type: string}
        since: {$ref: '#/components/schemas/Time'}
    Attention:
      type: object
      additionalProperties: false
      required: [count, first]
      properties:
        count: {type: integer}
        first: {type: array, items: {$ref: '#/components/schemas/Concern'}}
    Packages: {$ref: '../../manifests/crds/endstate.dev_machines.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/packages'}
    SetState: {type: string, enum: [UpToDate, Degraded, UnderWay, Held, Waiting, Stalled, RollingBack, RolledBack]}
    ChannelState: {type: string, description: "Its phase, or Paused or WaitingForApproval."}
    SetRow:
      type: object
      additionalProperties: false
      required: [name, replicas, ready, upToDate, revision, phase, state, packages, progress]
      properties:
        state: {$ref: '#/components/schemas/SetState'}
        name: {type: string}
        replicas: {type: integer}
        ready: {type: integer}
        upToDate: {type: integer}
        revision: {type: string}
        phase: {type: string}
        packages: {$ref: '#/components/schemas/Packages'}
        progress: {$ref: '#/components/schemas/Progress'}
    ClusterRow:
      description: The fields of `kubectl endstate fleet -o json`, and how the Cluster is.
      type: object
      additionalProperties: false
      required: [namespace, name, machines, readyMachines, health, phase, paused, outOfSightSince, changes]
      properties:
        namespace: {type: string}
        name: {type: string}
        kubernetes: {type: string}
        controlPlane: {type: string}
        channel: {type: string}
        wave: {type: string}
        release: {type: string}
        state: {type: string}
        message: {type: string}
        machines: {type: integer}
        readyMachines: {type: integer}
        health: {type: string, enum: [Unknown, OutOfSight, NotReady, Starting, Degraded, Healthy]}
        phase: {type: string}
        paused: {type: boolean}
        outOfSightSince: {$ref: '#/components/schemas/Time'}
        changes: {type: array, items: {$ref: '#/components/schemas/SetRow'}}
    Waves: {$ref: '../../manifests/crds/endstate.dev_releasechannels.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/waves'}
    ChannelRow:
      type: object
      additionalProperties: false
      required: [name, release, phase, state, waves, progress]
      properties:
        state: {$ref: '#/components/schemas/ChannelState'}
        name: {type: string}
        release: {type: string}
        phase: {type: string}
        waves: {$ref: '#/components/schemas/Waves'}
        progress: {$ref: '#/components/schemas/Progress'}
    Overview:
      type: object
      additionalProperties: false
      required: [attention, clusters, channels, openRepairs, hidden]
      properties:
        attention: {$ref: '#/components/schemas/Attention'}
        clusters: {type: array, items: {$ref: '#/components/schemas/ClusterRow'}}
        channels: {type: array, items: {$ref: '#/components/schemas/ChannelRow'}}
        openRepairs: {type: integer}
        hidden: {$ref: '#/components/schemas/Hidden'}
    ClusterPage:
      type: object
      additionalProperties: false
      required: [cluster, summary, attention, members, sets, budgets]
      properties:
        members: {type: array, items: {$ref: '#/components/schemas/TroubledMachine'}, description: "Of a control plane on machines."}
        attention: {$ref: '#/components/schemas/Attention'}
        cluster: {$ref: '#/components/schemas/Cluster'}
        summary: {$ref: '#/components/schemas/ClusterRow'}
        sets: {type: array, items: {$ref: '#/components/schemas/SetRow'}}
        budgets: {type: array, items: {$ref: '#/components/schemas/ChangeBudget'}}
    MapRow: {type: array, items: {type: string}, minItems: 5, maxItems: 5, description: "Name, zone/rack, MachineHealth, revision, kernel."}
    MachineMap:
      type: object
      additionalProperties: false
      required: [machines]
      properties:
        machines: {type: array, items: {$ref: '#/components/schemas/MapRow'}}
        gone: {type: array, items: {type: string}}
    TroubledMachine:
      type: object
      additionalProperties: false
      required: [name, health, reason, message]
      properties:
        name: {type: string}
        host: {type: string, description: "Only of a member."}
        health: {$ref: '#/components/schemas/MachineHealth'}
        reason: {type: string}
        message: {type: string}
    TroubledMachines:
      type: object
      additionalProperties: false
      required: [count, first]
      properties:
        count: {type: integer}
        first: {type: array, items: {$ref: '#/components/schemas/TroubledMachine'}}
    Step:
      type: object
      additionalProperties: false
      required: [name, target]
      properties:
        name: {type: string}
        target: {type: integer, description: "The machines that are updated at its end."}
    Sample:
      description: An answer to a check that the console has seen since it was started.
      type: object
      additionalProperties: false
      required: [step, check, value, time]
      properties:
        step: {type: string}
        check: {type: string}
        value: {type: string}
        time: {$ref: '#/components/schemas/Time'}
    RolloutPage:
      type: object
      additionalProperties: false
      required: [set, progress, state, packages, earliestEnd, outOfSightSince, machines, steps, samples]
      properties:
        state: {$ref: '#/components/schemas/SetState'}
        set: {$ref: '#/components/schemas/MachineSet'}
        progress: {$ref: '#/components/schemas/Progress'}
        packages: {$ref: '#/components/schemas/Packages'}
        earliestEnd: {$ref: '#/components/schemas/Time'}
        outOfSightSince: {$ref: '#/components/schemas/Time'}
        machines: {$ref: '#/components/schemas/TroubledMachines'}
        steps: {type: array, items: {$ref: '#/components/schemas/Step'}}
        samples: {type: array, items: {$ref: '#/components/schemas/Sample'}}
    Revision:
      type: object
      additionalProperties: false
      required: [number, hash, template]
      properties:
        number: {type: integer}
        hash: {type: string}
        template: {type: object}
    Revisions:
      type: object
      additionalProperties: false
      required: [revisions]
      properties:
        revisions: {type: array, items: {$ref: '#/components/schemas/Revision'}}
    MachinePage:
      type: object
      additionalProperties: false
      required: [machine, health, problem, host, repairs, outOfSightSince]
      properties:
        problem: {oneOf: [{$ref: '#/components/schemas/Concern'}, {type: "null"}]}
        machine: {$ref: '#/components/schemas/Machine'}
        health: {$ref: '#/components/schemas/MachineHealth'}
        host: {oneOf: [{$ref: '#/components/schemas/Host'}, {type: "null"}]}
        repairs: {type: array, items: {$ref: '#/components/schemas/Repair'}}
        outOfSightSince: {$ref: '#/components/schemas/Time'}
    SubscriberState: {$ref: '../../manifests/crds/endstate.dev_releasechannels.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/clusters/items/properties/state'}
    Subscriber:
      type: object
      additionalProperties: false
      required: [namespace, name, state]
      properties:
        namespace: {type: string}
        name: {type: string}
        wave: {type: string}
        state: {$ref: '#/components/schemas/SubscriberState'}
        reason: {type: string}
        message: {type: string}
        release: {type: string, description: "That of its last update."}
    ReleasePage:
      type: object
      additionalProperties: false
      required: [channel, progress, state, clusters]
      properties:
        state: {$ref: '#/components/schemas/ChannelState'}
        channel: {$ref: '#/components/schemas/ReleaseChannel'}
        progress: {$ref: '#/components/schemas/Progress'}
        clusters: {type: array, items: {$ref: '#/components/schemas/Subscriber'}}
    WavePreview:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string}
        beginSeconds: {type: integer}
        endSeconds: {type: integer}
        approvals: {type: string}
    ClusterPreview:
      type: object
      additionalProperties: false
      required: [namespace, name]
      properties:
        namespace: {type: string}
        name: {type: string}
        wave: {type: string}
        beginSeconds: {type: integer}
        endSeconds: {type: integer}
        machines: {type: integer}
        holds: {type: array, items: {type: string}}
    ChannelPreview:
      description: Times are the earliest ones, in seconds from now.
      type: object
      additionalProperties: false
      required: [channel, waves, clusters]
      properties:
        channel: {type: string}
        release: {type: string}
        wayBack: {type: boolean}
        completes: {type: boolean}
        why: {type: string}
        durationSeconds: {type: integer}
        waves: {type: array, items: {$ref: '#/components/schemas/WavePreview'}}
        clusters: {type: array, items: {$ref: '#/components/schemas/ClusterPreview'}}
    ReleasePreview:
      type: object
      additionalProperties: false
      required: [time, preview, notes]
      properties:
        time: {$ref: '#/components/schemas/Time'}
        preview: {$ref: '#/components/schemas/ChannelPreview'}
        notes: {type: array, items: {type: string}}
    Suspect: {$ref: '../../manifests/crds/endstate.dev_clusters.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/suspects/items'}
    CommonFault:
      type: object
      additionalProperties: false
      required: [namespace, cluster, suspect]
      properties:
        namespace: {type: string}
        cluster: {type: string}
        suspect: {$ref: '#/components/schemas/Suspect'}
    RepairsPage:
      type: object
      additionalProperties: false
      required: [count, summary, repairs, suspects, hidden]
      properties:
        hidden: {$ref: '#/components/schemas/Hidden'}
        count: {type: integer}
        summary: {type: string}
        repairs: {type: array, items: {$ref: '#/components/schemas/Repair'}}
        suspects: {type: array, items: {$ref: '#/components/schemas/CommonFault'}}
    RepairPage:
      type: object
      additionalProperties: false
      required: [repair, outOfSightSince]
      properties:
        outOfSightSince: {$ref: '#/components/schemas/Time'}
        repair: {$ref: '#/components/schemas/Repair'}
    HostState: {type: string, enum: [InUse, Down, Ailing, Free, NotReady, Quarantined, Draining, Maintenance]}
    HostRow:
      type: object
      additionalProperties: false
      required: [namespace, name, state, address, idc, rack, machine, vendor, model, serialNumber, kernel, agent]
      properties:
        namespace: {type: string}
        name: {type: string}
        state: {$ref: '#/components/schemas/HostState'}
        address: {type: string}
        idc: {type: string}
        rack: {type: string}
        machine: {type: string}
        vendor: {type: string}
        model: {type: string}
        serialNumber: {type: string}
        kernel: {type: string}
        agent: {type: string}
    HostsPage:
      type: object
      additionalProperties: false
      required: [count, page, pages, states, namespaces, hosts]
      properties:
        count: {type: integer}
        page: {type: integer}
        pages: {type: integer}
        states: {type: object, additionalProperties: {type: integer}}
        namespaces: {type: array, items: {type: string}}
        hosts: {type: array, items: {$ref: '#/components/schemas/HostRow'}}
    HostPage:
      type: object
      additionalProperties: false
      required: [host, state, problem, notReadyForWork]
      properties:
        problem: {oneOf: [{$ref: '#/components/schemas/Concern'}, {type: "null"}]}
        host: {$ref: '#/components/schemas/Host'}
        notReadyForWork: {type: string, description: "During a maintenance: why the host may not be switched off yet. Else empty."}
        state: {$ref: '#/components/schemas/HostState'}
    Period:
      type: object
      additionalProperties: false
      required: [start, end]
      properties:
        start: {type: string}
        end: {type: string}
    Schedule:
      type: object
      additionalProperties: false
      required: [budget, name, periods, cut, holds]
      properties:
        budget: {type: string}
        name: {type: string}
        type: {type: string, enum: [Allow, Deny]}
        cron: {type: string}
        timeZone: {type: string}
        durationSeconds: {type: integer}
        operations: {type: array, items: {type: string}}
        periods: {type: array, items: {$ref: '#/components/schemas/Period'}}
        cut: {type: boolean, description: It has more periods than are listed.}
        error: {type: string}
        holds: {type: array, items: {$ref: '#/components/schemas/ObjectName'}}
    Calendar:
      type: object
      additionalProperties: false
      required: [schedules, closed, held, hidden]
      properties:
        closed:
          description: The operations that a budget's schedules hold now.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [budget, operation, until]
            properties:
              budget: {type: string}
              operation: {type: string}
              until: {$ref: '#/components/schemas/Time'}
        held:
          description: The objects that wait for a schedule.
          type: object
          additionalProperties: false
          required: [count, first]
          properties:
            count: {type: integer}
            first:
              type: array
              items:
                type: object
                additionalProperties: false
                required: [kind, namespace, name, message]
                properties:
                  kind: {$ref: '#/components/schemas/Kind'}
                  namespace: {type: string}
                  name: {type: string}
                  message: {type: string}
        schedules: {type: array, items: {$ref: '#/components/schemas/Schedule'}}
        hidden: {$ref: '#/components/schemas/Hidden'}
    BackupsPage:
      type: object
      additionalProperties: false
      required: [targets, restores, hidden]
      properties:
        targets: {type: array, items: {$ref: '#/components/schemas/BackupTarget'}}
        restores: {type: array, items: {$ref: '#/components/schemas/ClusterRestore'}}
        hidden: {$ref: '#/components/schemas/Hidden'}
    ClassInForce:
      type: object
      additionalProperties: false
      required: [name, spec, clusters]
      properties:
        name: {type: string}
        spec: {type: object, additionalProperties: true}
        clusters:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [namespace, name, failedClass]
            properties:
              namespace: {type: string}
              name: {type: string}
              failedClass: {type: string, description: "Another class that it has refused or rolled back. Else empty."}
    ClassesPage:
      type: object
      additionalProperties: false
      required: [classes, hidden]
      properties:
        classes: {type: array, items: {$ref: '#/components/schemas/ClassInForce'}}
        hidden: {$ref: '#/components/schemas/Hidden'}
    Event:
      type: object
      additionalProperties: false
      required: [time, firstTime, count, type, reason, message]
      properties:
        firstTime: {$ref: '#/components/schemas/Time'}
        count: {type: integer, description: "Of a series, whose message is that of its first event."}
        time: {$ref: '#/components/schemas/Time'}
        type: {type: string}
        reason: {type: string}
        message: {type: string}
    Events:
      type: object
      additionalProperties: false
      required: [events]
      properties:
        events: {type: array, items: {$ref: '#/components/schemas/Event'}}
    Metadata:
      description: Of the annotations, only those of endstate.dev.
      type: object
      required: [name, uid]
      properties:
        name: {type: string}
        namespace: {type: string}
        uid: {type: string}
        creationTimestamp: {type: string}
        deletionTimestamp: {type: string}
        labels: {type: object, additionalProperties: {type: string}}
        annotations: {type: object, additionalProperties: {type: string}}
    Cluster:
      type: object
      additionalProperties: false
      required: [metadata, spec]
      properties:
        metadata: {$ref: '#/components/schemas/Metadata'}
        spec: {$ref: '../../manifests/crds/endstate.dev_clusters.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/spec'}
        status: {$ref: '../../manifests/crds/endstate.dev_clusters.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status'}
    MachineSet:
      type: object
      additionalProperties: false
      required: [metadata, spec]
      properties:
        metadata: {$ref: '#/components/schemas/Metadata'}
        spec: {$ref: '../../manifests/crds/endstate.dev_machinesets.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/spec'}
        status: {$ref: '../../manifests/crds/endstate.dev_machinesets.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status'}
    Machine:
      type: object
      additionalProperties: false
      required: [metadata, spec]
      properties:
        metadata: {$ref: '#/components/schemas/Metadata'}
        spec: {$ref: '../../manifests/crds/endstate.dev_machines.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/spec'}
        status: {$ref: '../../manifests/crds/endstate.dev_machines.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status'}
    Host:
      type: object
      additionalProperties: false
      required: [metadata]
      properties:
        metadata: {$ref: '#/components/schemas/Metadata'}
        spec: {$ref: '../../manifests/crds/endstate.dev_hosts.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/spec'}
        status: {$ref: '../../manifests/crds/endstate.dev_hosts.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status'}
    Repair:
      type: object
      additionalProperties: false
      required: [metadata, spec]
      properties:
        metadata: {$ref: '#/components/schemas/Metadata'}
        spec: {$ref: '../../manifests/crds/endstate.dev_repairs.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/spec'}
        status: {$ref: '../../manifests/crds/endstate.dev_repairs.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status'}
    ChangeBudget:
      type: object
      additionalProperties: false
      required: [metadata]
      properties:
        metadata: {$ref: '#/components/schemas/Metadata'}
        spec: {$ref: '../../manifests/crds/endstate.dev_changebudgets.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/spec'}
        status: {$ref: '../../manifests/crds/endstate.dev_changebudgets.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status'}
    ReleaseChannel:
      type: object
      additionalProperties: false
      required: [metadata, spec]
      properties:
        metadata: {$ref: '#/components/schemas/Metadata'}
        spec: {$ref: '../../manifests/crds/endstate.dev_releasechannels.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/spec'}
        status: {$ref: '../../manifests/crds/endstate.dev_releasechannels.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status'}
    BackupTarget:
      type: object
      additionalProperties: false
      required: [metadata, spec]
      properties:
        metadata: {$ref: '#/components/schemas/Metadata'}
        spec: {$ref: '../../manifests/crds/endstate.dev_backuptargets.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/spec'}
        status: {$ref: '../../manifests/crds/endstate.dev_backuptargets.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status'}
    ClusterRestore:
      type: object
      additionalProperties: false
      required: [metadata, spec]
      properties:
        metadata: {$ref: '#/components/schemas/Metadata'}
        spec: {$ref: '../../manifests/crds/endstate.dev_clusterrestores.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/spec'}
        status: {$ref: '../../manifests/crds/endstate.dev_clusterrestores.yaml#/spec/versions/0/schema/openAPIV3Schema/properties/status'}
