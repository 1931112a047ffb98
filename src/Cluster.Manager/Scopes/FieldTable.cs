namespace Cluster.Manager.Scopes;

/// <summary>
/// The fields that a scoped identity may send, by message. A field that is not listed is denied. Before you allow one,
/// decide what it can name outside the caller's stacks, and check that in the method's rule or in
/// <see cref="ServiceRights"/>.
/// </summary>
internal static class FieldTable
{
    public static IReadOnlyDictionary<string, MessageFields> Messages { get; } =
        new Dictionary<string, MessageFields>(StringComparer.Ordinal)
        {
            // Specs
            ["StackSpec"] = new("name networks files services csi_volumes"),
            ["ServiceSpec"] = new(
                "name labels mode replicas container resources restart placement network ports log_driver "
                    + "force_update networks endpoint_mode update rollback max_concurrent schedule depends_on routes "
                    + "scaling member_group max_unavailable"
            ),
            ["TaskTemplate"] = new("id meta container resources network ports log_driver force_update networks"),
            ["Meta"] = new("created_version version created_at_ticks updated_at_ticks"),
            ["ContainerSpec"] = new(
                "image command args env hostname working_directory user groups labels mounts read_only_root init "
                    + "tty stop_signal stop_grace_period_ticks capability_add capability_drop hosts dns_servers "
                    + "dns_search dns_options sysctls ulimits oom_score_adj files health_check readiness drain_period_ticks "
                    + "privileges open_stdin one_off primary_check entrypoint_cleared"
            ),
            ["OneOffOrigin"] = new("service_id service slot labels"),
            ["Mount"] = new(
                "type source target read_only propagation no_copy tmpfs_size_bytes tmpfs_mode volume_labels "
                    + "subpath creates_source external tmpfs_options data",
                host: "storage"
            ),
            ["VolumeStorage"] = new("file_system device options"),
            ["Privileges"] = new(
                "no_new_privileges",
                host: "all unconfined host_processes host_ipc devices seccomp_profile app_armor_profile "
                    + "app_armor_unconfined"
            ),
            ["Ulimit"] = new("name soft hard"),
            ["FileReference"] = new("kind name id target uid gid mode"),
            ["HealthCheck"] = new("test interval_ticks timeout_ticks retries start_period_ticks start_interval_ticks"),
            ["ResourceRequirements"] = new(
                "limits reservations pids_limit swap_bytes cgroup layer_bytes",
                host: "generic"
            ),
            ["CgroupSettings"] = new("cpus memory_nodes io_weight io_limits", host: "cpu_shares cpu_period cpu_quota"),
            ["IoLimit"] = new("kind device rate"),
            ["Resources"] = new("nano_cpus memory_bytes"),
            ["GenericResource"] = new("kind amount names"),
            ["RestartPolicy"] = new("condition delay_ticks max_attempts window_ticks"),
            ["Placement"] = new("constraints spread_over max_replicas_per_node platforms priority"),
            ["ImagePlatform"] = new("os architecture"),
            ["PortSpec"] = new(
                "protocol target_port published_port mode client_affinity local_only loopback_only restriction loopback_only_for_older"
            ),
            ["PortRestriction"] = new("address allow"),
            ["LogDriver"] = new("name options"),
            ["NetworkAttachment"] = new("name id aliases ipv4_address"),
            ["UpdatePolicy"] = new(
                "parallelism delay_ticks failure_action monitor_ticks max_failure_ratio order "
                    + "progress_deadline_ticks strategy steps pause_ticks stop_first_stated pause_stated"
            ),
            ["JobSchedule"] = new("cron time_zone replaces skips_missed"),
            ["ServiceDependency"] = new("service condition"),
            ["Route"] = new(
                "host path match tcp_port port tls scheme strip prefix redirect redirect_from permanent "
                    + "request_headers response_headers timeout_ticks max_body_bytes users allow deny sticky_cookie "
                    + "certificate key proxy_protocol certificate_domains middlewares closed closed_only_for_older address merges_slashes "
                    + "optional_tls_stated",
                denied: "priority condition servers"
            ),
            ["RouteMiddleware"] = new(
                "redirect compression cors maintenance error_page rate_limit concurrency_limit forward_auth caching",
                denied: "allow_list basic_auth header_changes path_rewrite"
            ),
            ["RouteUpstream"] = new("address", denied: "caller service"),
            ["RouteRedirect"] = new("from to permanent"),
            ["RouteCompression"] = new("encodings min_bytes included_types excluded_types"),
            ["RouteCors"] = new("origins origin_patterns methods headers exposed_headers credentials max_age_ticks"),
            ["RouteMaintenance"] = new("upstream allow"),
            ["RouteErrorPage"] = new("upstream first_status last_status new_status"),
            ["RouteRateLimit"] = new("requests period_ticks burst key"),
            ["RouteConcurrencyLimit"] = new("max key"),
            ["RouteForwardAuth"] = new(
                "upstream copied_headers copied_header_pattern sent_headers copied_cookies keep_method sign_in_url"
            ),
            ["RouteCaching"] = new("default_lifetime_ticks trusts_tasks"),
            ["Autoscaling"] = new(
                "min_replicas max_replicas cpu_percent memory_percent requests_per_second schedule time_zone "
                    + "down_delay_ticks idle_ticks"
            ),
            ["AutoscalingTime"] = new("cron replicas"),
            ["NetworkSpec"] = new(
                "name labels subnet ipv6 ipv6_subnet gateway ip_range auxiliary_addresses mtu internal encrypted "
                    + "attachable ipv6_gateway ipv6_range"
            ),
            ["AuxiliaryAddress"] = new("name address"),
            ["FileSpec"] = new("kind name labels content template encrypted_content"),
            ["CsiVolumeSpec"] = new(
                "name labels driver options group block fs_type mount_flags multi_node sharing required_bytes "
                    + "limit_bytes requisite preferred secrets availability from_snapshot"
            ),
            ["CsiTopology"] = new("segments"),
            ["GitSource"] = new(
                "url branch files variable_files variables profiles secret webhook_secret host_keys "
                    + "ca_certificates prune snapshot interval_ticks deploy_timeout_ticks",
                host: "allow_host_access"
            ),
            ["Registry"] = new("name user password", denied: "roots mirrors insecure logins"),

            // The cluster and its nodes
            ["HealthCheckRequest"] = new("service"),
            ["GetStatusRequest"] = new("wait_for_nodes"),
            ["GetPathMatrixRequest"] = new("node_id"),
            ["GetNodeRequest"] = new("node"),
            ["ListNodesRequest"] = new("after_node_id limit"),

            // Services and tasks
            ["GetServiceRequest"] = new("service"),
            ["ListServicesRequest"] = new("after_service_id limit summaries"),
            ["ExplainPlacementRequest"] = new("service"),
            ["ForecastFailureRequest"] = new("nodes service stack"),
            ["CreateServiceRequest"] = new("request_id spec client_notes", denied: "is_import"),
            ["ClientNotes"] = new("notes"),
            ["UpdateServiceRequest"] = new(
                "request_id service_id version spec release_volumes remove_readiness remove_member_settings client_notes "
                    + "knows_port_restrictions"
            ),
            ["RollbackServiceRequest"] = new("request_id service_id version revision"),
            ["SteerUpdateRequest"] = new("request_id service_id action"),
            ["RemoveServiceRequest"] = new("request_id service_id client_notes"),
            ["RebalanceRequest"] = new("request_id services dry_run"),
            ["CreateOneOffTaskRequest"] = new(
                "request_id service args entrypoint no_entrypoint env user working_directory image constraints "
                    + "tty no_volumes no_init"
            ),
            ["ResolvedImage"] = new("reference warning platforms"),
            ["GetTaskRequest"] = new("task"),
            ["ListTasksRequest"] = new("service_id node_id after_task_id limit"),
            ["ExecInput"] = new("start data end terminal"),
            ["ExecStart"] = new(
                "task_id command env user working_directory interactive terminal node_id list_processes detached "
                    + "detach_keys signal one_run volume_request forward_port attach",
                denied: "read_image read_usage csi_call forward_on_host read_proxy question log_query route_log_query"
            ),
            ["TerminalSize"] = new("columns rows"),

            // Stacks
            ["DeployStackRequest"] = new(
                "request_id spec prune dry_run commit git_attempt snapshot take_snapshot asks_again",
                denied: "is_import"
            ),
            ["GetStackRequest"] = new("stack"),
            ["ListTeamsRequest"] = new("after_name"),
            ["ListStacksRequest"] = new("after_stack_id limit"),
            ["RollbackStackRequest"] = new("request_id stack_id revision"),
            ["RollbackStackDataRequest"] = new("request_id stack_id step revision current_revision owner"),
            ["StackSnapshot"] = new("name revision volumes", denied: "secrets"),
            ["SnapshotVolume"] = new("name node data_id"),
            ["RemoveStackRequest"] = new("request_id stack_id"),
            ["ListRevisionsRequest"] = new("object_id after_number limit"),
            ["CreateCloneRequest"] = new(
                "request_id name source ttl_ticks allowances routes changed prune dry_run copy_volumes",
                denied: "saved"
            ),
            ["CloneAllowances"] = new("outbound networks binds"),
            ["StartCloneRequest"] = new("request_id stack_id changed prune", denied: "saved"),
            ["SetCloneTtlRequest"] = new("request_id stack_id ttl_ticks"),
            ["FollowGitRequest"] = new("request_id stack source"),
            ["SteerGitRequest"] = new("request_id stack_id action prune"),
            ["GetGitProgressRequest"] = new("stack_id attempt from_line"),

            // Networks, secrets and configs
            ["GetNetworkRequest"] = new("network"),
            ["ListNetworksRequest"] = new("after_network_id limit"),
            ["CreateNetworkRequest"] = new("request_id spec"),
            ["RemoveNetworkRequest"] = new("request_id network_id"),
            ["GetSecretRecipientsRequest"] = new("stack"),
            ["GetSecretRequest"] = new("secret"),
            ["ListSecretsRequest"] = new("after_secret_id limit"),
            ["CreateSecretRequest"] = new("request_id spec"),
            ["UpdateSecretRequest"] = new("request_id secret_id version labels content refresh encrypted_content"),
            ["RemoveSecretRequest"] = new("request_id secret_id"),
            ["GetConfigRequest"] = new("config"),
            ["ListConfigsRequest"] = new("after_config_id limit"),
            ["CreateConfigRequest"] = new("request_id spec"),
            ["UpdateConfigRequest"] = new("request_id config_id version labels content refresh"),
            ["RemoveConfigRequest"] = new("request_id config_id"),
            ["GetFileRequest"] = new("kind file"),
            ["ListFilesRequest"] = new("kind after_file_id limit"),
            ["CreateFileRequest"] = new("request_id spec"),
            ["UpdateFileRequest"] = new("request_id kind file_id version labels content refresh encrypted_content"),
            ["RemoveFileRequest"] = new("request_id kind file_id"),
            ["LiveRefresh"] = new("signal"),

            // Volumes
            ["ListVolumeClaimsRequest"] = new("node service"),
            ["DescribeTeamBackupsRequest"] = new("volume"),
            ["ListManagedVolumesRequest"] = new("name service node"),
            ["UpdateManagedVolumeRequest"] = new("name node copies every_ticks created"),
            ["MoveManagedVolumeRequest"] = new("name node target_node"),
            ["RestartVolumeTasksRequest"] = new("name node planned"),
            ["NoteVolumeRestoreRequest"] = new("name node"),
            ["RemoveManagedVolumeRequest"] = new("name node"),
            ["AdoptVolumeRequest"] = new("name node former_node"),
            ["ListNodeVolumesRequest"] = new("volume node with_size"),
            ["VolumeRequest"] = new(
                "action volume snapshot new_volume keep_as path with_size volume_id primary_node_id repair "
                    + "clone_id size_limit places size_bytes stage identity labels",
                denied: "bases sync_mark is_file new_volumes only_existence shares_pause"
            ),
            ["CreateCsiVolumeRequest"] = new("request_id spec"),
            ["GetCsiVolumeRequest"] = new("volume"),
            ["ListCsiVolumesRequest"] = new("after_volume_id"),
            ["UpdateCsiVolumeRequest"] = new("request_id volume_id version spec"),
            ["RemoveCsiVolumeRequest"] = new("request_id volume_id force"),
            ["CsiSnapshotRequest"] = new("request_id volume_id snapshot", host: "parameters"),

            // Images and builds
            ["ResolveImagesRequest"] = new("references prefer_known logins"),
            ["SetRegistryRequest"] = new(
                "request_id registry unchecked check_only repository service",
                denied: "credential_helper"
            ),
            ["ListImagesRequest"] = new("filter with_labels"),
            ["ImageFilter"] = new("references labels without_labels dangling before since until_ticks"),
            ["DescribeImageRequest"] = new("reference"),
            ["SaveImagesRequest"] = new("references"),
            ["TagImageRequest"] = new("reference name"),
            ["RemoveImageRequest"] = new("reference force"),
            ["PullImageRequest"] = new("reference logins"),
            ["BuildImageRequest"] = new("start data reply transfer"),
            ["BuildStart"] = new(
                "dockerfile names arguments labels target no_cache cache_from pull network shm_bytes color_errors "
                    + "denies_loopback logins secrets platform interactive dockerfile_directory no_cache_stages "
                    + "contexts hosts export_files transfers_files optional_platforms",
                host: "network_name allow_host_network",
                denied: "cache_only"
            ),
            ["BuildNamedContext"] = new("name image directory"),
            ["BuildReply"] = new("secret login"),
            ["TransferRequest"] = new("offer data"),
            ["TransferOffer"] = new("pages"),
            ["TransferChunk"] = new("sha256 size"),

            // Alerts
            ["AddReceiverRequest"] = new("request_id spec replace"),
            ["AlertReceiverSpec"] = new(
                "name type url username password token ca_certificates mail_from mail_to no_tls wait_ticks interval_ticks "
                    + "critical_only stacks cluster_name template"
            ),
            ["ReceiverRequest"] = new("request_id name"),
            ["TestReceiverRequest"] = new("name"),
            ["AddSilenceRequest"] = new("request_id spec duration_ticks"),
            ["AlertSilenceSpec"] = new("kind subject stack comment"),
            ["EndSilenceRequest"] = new("request_id silence"),

            // Events, logs, metrics and routes
            ["WatchRequest"] = new("after_version kinds service_id since_ticks until_ticks with_previous with_volumes"),
            ["SubscribeLogsRequest"] = new("service_id task_id follow tail since_ticks positions search"),
            ["LogSearch"] = new("until_ticks matches stream service_ids names stack retained_since_ticks"),
            ["SubscribeRouteLogsRequest"] = new("selection nodes follow tail positions resume_ticks"),
            ["RouteLogSelection"] = new("host statuses services since_ticks until_ticks"),
            ["RouteLogPosition"] = new("node_id kind offset"),
            ["LogMatch"] = new("pattern fixed ignore_case excluded"),
            ["TaskLogPosition"] = new("task_id at_ticks"),
            ["ReadUsageRequest"] = new("service machines"),
            ["ExplainScalingRequest"] = new("service"),
            ["ReadFiguresRequest"] = new("node service task seconds points"),
            ["ReadPresentUsageRequest"] = new("tasks_of"),
            ["ReadTimelinesRequest"] = new("task_ids"),
            ["ListRoutesRequest"] = new("ask_nodes"),
        };
}

/// <summary>The verdicts on the fields of one message. Each argument has field names, separated by spaces.</summary>
internal sealed class MessageFields(string allowed, string host = "", string denied = "")
{
    public string[] Allowed { get; } = allowed.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Allowed only with the grant <c>host</c>.</summary>
    public string[] OfHost { get; } = host.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Listed only to show that they were considered.</summary>
    public string[] Denied { get; } = denied.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
