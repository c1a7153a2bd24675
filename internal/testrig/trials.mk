# The trials that "make trials NAME=..." runs: the arguments of go test for each. ARGS follow them, and so replace their flags.
# Most need root. The pages in docs/dev have their methods.

NAME = suites galera raft manticore power-cuts

rig := ./internal/testrig
in_root = $(if $(ROOT),-exec '$(CURDIR)/.ci/in-root $(ROOT)')

# trials.md
trial.suites = $(rig)/trials/suites -trials 150
trial.galera = $(in_root) $(rig)/trials/loopback -trials 30
trial.attempts = $(rig)/trials/loopback -run EarlierAttempts -attempts 10 -outages 3
trial.raft = $(rig)/trials/raft -trials 30
trial.manticore = $(rig)/trials/manticore -run TestManticore -trials 12
trial.losses = $(rig)/trials/losses -draws 10

# trials-race.md and trials-lives.md
trial.race = $(rig)/trials/life -run '^TestRace$$' -race-outages
trial.lives = $(rig)/trials/life -families galera,incus
trial.aimed = $(rig)/trials/life -aimed
trial.power-cuts = $(rig)/trials/life -run TestPowerCuts -outages 6 -clusters 5 -galera 60 -incus 20
trial.guides = $(rig)/trials/life $(rig)/trials/manticore -p 1 -run TestGuide -guide
trial.guides-raft = $(rig)/trials/raft -run 'Guide$$' -guides
trial.guides-wesql = $(rig)/trials/wesql -guide

# trials-containers.md, trials-kubernetes.md and trials-starts.md
trial.containers = $(rig)/trials/life -compose 12 -pods 3
trial.kubernetes = $(rig)/trials/pods -kubernetes '$(KUBERNETES_BIN)' -operator '$(MARIADB_OPERATOR)'
trial.starts = $(rig)/trials/starts -starts

# replay-trials.md
trial.replay = ./internal/rows/handback -run 'RandomForks|UndoUnderLoad' -forks 300
trial.replay-raft = $(rig)/trials/raft -run IncusForks -forks 30

# trials-dump.md and trials-backups.md
trial.dump = $(rig)/trials/dump -tables 400 $(if $(ROOT),-root '$(ROOT)')
trial.until = $(rig)/trials/dump -run Until -points 100
trial.undo = $(rig)/trials/dump -run WhileApplicationsWrite -busy 18
trial.dump-crashes = $(in_root) ./internal/rows/dump -run 'TestCrashes|TestDiffTables' -crashes 20 -rows 1000000
trial.second-restore = $(rig)/trials/backups -run TestSecondRestore -second-restore
trial.names = $(rig)/trials/backups -run HostileNames -names 30
trial.packed = $(rig)/trials/backups -run PackedEvents -names 8
trial.sites = $(rig)/trials/backups -run TestAgeingSites -sites 8
trial.promise = $(rig)/trials/backups -run TestPromise -sites 4 -loads mariadbd
trial.rows-back = $(rig)/trials/backups -run 'RowsBackByTheScreens|DumpOfDefaultServer|DumpOfAccounts' -loads mariadbd
trial.backups = $(in_root) $(rig)/trials/backups -folders 100 -nights 1 -trials 300 -chains 20 $(if $(ROOT),,-drills 24 -programs)

# differential.md
trial.differential = $(rig)/differential -run '^TestDifferential' -long
trial.crashloop = $(in_root) $(rig)/servers -run '^TestGalera(Crashes|Backups|MySQL)$$' -crashes 20

# test-hosts.md
faults := '^TestScript(Faults|Surprises)$$'
trial.deaths = $(rig)/deaths -deaths -skip $(value faults)
trial.faults = $(rig)/deaths -deaths -run $(value faults)

# These run servers or libraries on this machine itself, or read the optional data, which only the second tier does.
second_tier := names galera attempts losses guides-wesql replay undo dump-crashes promise backups differential crashloop deaths

trial_names = $(sort $(patsubst trial.%,%,$(filter trial.%,$(.VARIABLES))))

run_trial = $(if $(trial.$1),,$(error There is no trial $1; see make help))$(if $(filter $1,$(second_tier)),LASTWRITE_TEST_FULL=1 )go test -tags trials -count=1 -timeout 24h -v $(trial.$1) $(ARGS)

define newline


endef
