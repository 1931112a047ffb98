# Three virtual machines with Debian 12: a manager (m1) and two workers (w1, w2), installed as real machines are.
#
#   vagrant up
#   vagrant ssh m1 -c "sudo cluster node ls"
#
# m1 builds the package from this tree, and all install it; 'vagrant rsync m1 && vagrant provision' brings them up to date with it.

require "fileutils"

# One after the other, also where they could start side by side: the workers need what m1 has built.
ENV["VAGRANT_NO_PARALLEL"] = "yes"

MACHINES = {
  "m1" => "192.168.56.11",
  "w1" => "192.168.56.12",
  "w2" => "192.168.56.13",
}.freeze

MEMBER = "/var/lib/cluster-vagrant-member"

# The package on m1, outside /tmp, which every boot empties; and its copy on this machine, wherever vagrant is called.
BUILT = "/var/cache/cluster.deb"
PACKAGE = File.join(__dir__, ".vagrant", "cluster.deb")

INSTALL = <<~SHELL
  set -eu
  if ! [ -x /usr/share/dotnet/dotnet ]; then
    apt-get update -q
    apt-get install -y -q --no-install-recommends curl ca-certificates libicu72
    curl -fsSL https://dot.net/v1/dotnet-install.sh | bash -s -- --channel 10.0 --install-dir /usr/share/dotnet
  fi
  rm -f /vagrant/out/cluster_*.deb
  /vagrant/deploy/install
  cp /vagrant/out/cluster_*.deb #{BUILT}
SHELL

Vagrant.configure("2") do |config|
  config.vm.box = "debian/bookworm64"
  config.vm.synced_folder ".", "/vagrant", type: "rsync", rsync__exclude: [".git/", "out/", "bin/", "obj/"]

  %w[virtualbox libvirt].each do |provider|
    config.vm.provider(provider) do |machine|
      machine.memory = 4096 # m1 compiles both programs at a time
      machine.cpus = 2
    end
  end

  MACHINES.each do |name, address|
    config.vm.define(name, primary: name == "m1") do |machine|
      machine.vm.hostname = name
      machine.vm.network "private_network", ip: address

      if name == "m1"
        machine.vm.provision "install", type: "shell", inline: INSTALL
        machine.vm.provision "init", type: "shell",
          inline: "test -e #{MEMBER} || { cluster node init --advertise-addr #{address} && touch #{MEMBER}; }"
        machine.trigger.after [:up, :provision] do |trigger|
          trigger.name = "fetch the package"
          trigger.ruby do |_, builder|
            FileUtils.mkdir_p(File.dirname(PACKAGE))
            builder.communicate.download(BUILT, PACKAGE) if builder.communicate.test("test -e #{BUILT}")
          end
        end
      else
        # The cluster would keep the name of a destroyed worker, and its successor could not join under it.
        machine.trigger.after :destroy do |trigger|
          trigger.name = "remove the node"
          trigger.ruby do |environment, _|
            provider = environment.active_machines.to_h[:m1]
            manager = provider && environment.machine(:m1, provider)
            if manager&.state&.id == :running
              manager.communicate.sudo("cluster node rm --force #{name}", error_check: false)
            end
          end
        end
        machine.trigger.after [:up, :provision] do |trigger|
          trigger.name = "install and join"
          trigger.ruby do |_, worker|
            worker.communicate.upload(PACKAGE, "/tmp/cluster.deb")
            worker.communicate.sudo("apt-get update -q && apt-get install -y -q --reinstall /tmp/cluster.deb")

            # The token is asked for when it is needed and is written nowhere.
            token = `vagrant ssh m1 -c "sudo cluster node join-token worker -q"`.strip
            raise "m1 gives no join token: is it up?" if token.empty?
            worker.communicate.sudo("test -e #{MEMBER} || { cluster node join --token #{token} --advertise-addr #{address} " \
              "#{MACHINES["m1"]}:2377 && touch #{MEMBER}; }")
          end
        end
      end
    end
  end
end
