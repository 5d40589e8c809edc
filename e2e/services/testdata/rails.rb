# Dumps the schema of DATABASE_URL and loads it into COPY_URL, with the setting and the seed of the manual.
require "active_record"
require "erb"
require "ostruct"
require "yaml"

config = OpenStruct.new(active_record: ActiveRecord::Base)
tasks = ActiveRecord::Tasks::DatabaseTasks
tasks.db_dir = __dir__

def connect(variable)
  ActiveRecord::Base.establish_connection(ENV.fetch(variable)).db_config
end

# MANUAL

tasks.dump_schema(connect("DATABASE_URL"))
tasks.load_schema(connect("COPY_URL"))

2.times do
  # MANUAL
end
