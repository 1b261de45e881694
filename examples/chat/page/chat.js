var x=class extends Error{constructor(t,i,r){super(i,r);this.reason=t}reason;name="DeviceError"},ut=class extends x{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function J(s,e){return s instanceof x?s:new x(e,String(s),{cause:s})}var ye=()=>new x(
"CLOSED","the device is closed"),ie=(s="the device is not connected")=>new x("OFFLINE",s);function Be(s){let{reason:e,message:t}=J(
s,"STORE");return{reason:e,message:t}}var Ds=(s={})=>new x(s.title??"",`${s.title}: ${s.detail}`,{cause:s});function ht(s){
throw s}function Bi(s,e=ht){try{return s()}catch(t){return e(J(t,"INVALID_ARGUMENT")),()=>{}}}var Ls={};function ue(s,e,t){if(s)return s;let i=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new x("UNSUPPORTED",`${i}There is no ${e} here: ${t}`)}function ka(s,e,t){if(s?.byteLength===e)return new Uint8Array(
s);throw new x("INVALID_ARGUMENT",`${t} of setCryptography must return ${e} bytes`)}function Es(s){return Ls.randomBytes?
ka(Ls.randomBytes(s),s,"randomBytes"):(ue(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes \
to setCryptography"),crypto.getRandomValues(new Uint8Array(s)))}function Vt(){let s=Es(16);return s[6]=s[6]&15|64,s[8]=s[8]&
63|128,Array.from(s,t=>t.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function zt(s){
if(Ls.sha256)return ka(await Ls.sha256(s),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",s,"buffer");let t=ue(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograp\
hy");return new Uint8Array(await t.digest("SHA-256",s))}async function xa(){for(let s of["TextEncoder","atob","btoa"])ue(
globalThis[s],s,"add a polyfill");Es(1),await zt(new Uint8Array(1))}var fc,Ta,X=s=>(fc??=new(ue(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(s);function we(s){let e="";for(let t of typeof s==
"string"?X(s):s)e+=String.fromCharCode(t);return btoa(e)}function oo(s=""){let e=atob(s),t=new Uint8Array(e.length);for(let i=0;i<
t.length;i++)t[i]=e.charCodeAt(i);return t}function Rt(s){return s.length/4*3-(s.endsWith("==")?2:s.endsWith("=")?1:0)}var qs=s=>oo(
s.payload),Pe=s=>(Ta??=new(ue(globalThis.TextDecoder,"TextDecoder","add a polyfill")),Ta.decode(qs(s))),h=s=>Number(s??0),
u=s=>h(s?.seq_id),A=(s="")=>s.split("#",1)[0]||s;function Kt(s){let[e="",t=""]=/\.(\d+)/.exec(s)??[];return BigInt(Date.
parse(s.replace(e,"")))*1000000n+BigInt(t.padEnd(9,"0").slice(0,9))}var C=s=>s?Date.parse(s):0;function H(s,e){for(let t=0,
i=Math.min(s.length,e.length);t<i;t++)if(s.charCodeAt(t)!==e.charCodeAt(t))return s.codePointAt(t)-e.codePointAt(t);return s.
length-e.length}var Qe="tidemark.tags",Wi=16,mt="@all",Hi=s=>"@"+s,ce=s=>"thread/"+s,_a=s=>s&&BigInt(s)<1n<<63n?Number(s):0,Ce=(s="")=>_a(
/^thread\/([1-9]\d*)$/.exec(s)?.[1]);function Jt(s=""){let[,e,t,i=""]=/^(un)?react\/([1-9]\d*)\/(.+)$/s.exec(s)??[],r=_a(
t);return r&&X(i).length<=64?{target:r,key:i,removed:!!e}:void 0}function ao(s){if(s.length>Wi||new Set(s).size<s.length)
return"must be at most 16, each once";for(let e of s){if(typeof e!="string"||!/^[^\p{Cc}\p{Cs}]+$/u.test(e)||X(e).length>
128)return"must have 1 to 128 bytes of Unicode without control characters";if(e.startsWith("thread/")&&!Ce(e))return"mus\
t name a thread as thread/SEQ";if(/^(un)?react\//.test(e)&&(!Jt(e)||s.length>1))return"must have a reaction alone, with \
a SeqId and a key of 1 to 64 bytes"}return s.filter(Ce).length>1?"must name at most one thread":void 0}function lo(s){let e=s?.[Qe];
return e?e.split(`
`):[]}function Z(s){if(!s||s.source||s.revises)return[];let e=h(s.thread_seq_id),t=lo(e?Qt(s.attributes,e):s.attributes);
return t.length===0||ao(t)?[]:t}function Qt(s,e){let t=/^(thread|react|unreact)\/\d+/,i=Z({attributes:s}).map(r=>r.replace(
t,"$1/"+e));return i.some(r=>t.test(r))||i.push(ce(e)),{...s,[Qe]:i.join(`
`)}}var E=s=>Ce(Z(s).find(Ce)),F=s=>Jt(Z(s)[0]),Ye=s=>F(s)?.target??E(s),$i=(s,e)=>Z(s).some(t=>t===mt||t===Hi(e));var Is="REVISION_CONFLICT",Y="DIVERGED",Yt="PARTICIPANTS_CHANGED",ft="INHERITED",ke=s=>!s.reason&&(s.state==="queued"||s.
state==="unknown"),Xe=s=>s.kind==="append"||s.kind==="edit",Xt=s=>!!s.restored&&Xe(s)&&ke(s),Gi=s=>s.kind==="append"&&!F(
s);var y={Background:0,Followed:1,OnScreen:2},T={NoDoubt:0,Suspected:1,Restored:2},Vi="tidemark.lifetime",js=100*365*86400,
Ma=(s="")=>/^[1-9]\d*$/.test(s)&&Number(s)<=js?Number(s):0;function re(s){return 1e3*Ma(s.attributes?.[Vi])}var Zt=s=>Ma(
s.attributes?.["tidemark.timer"]),$=s=>Math.max(s.floor,(s.expired??0)+1),zi=["everything","mentions","named-mentions","\
nothing"],Us=s=>!/^(inbox\/|settings\/|_)/.test(s),Oa=["newest","attributes","role","left","joinedMillis","hidden","hidd\
enAt","rewound","cleared","hiding","audience","clearedTo","recalled","unreached","dropped","leftAt","lostAfterMillis","b\
ytes","pruned","muted","mutedUntilMillis","pinned","markedUnread","dialogAttributes","dialog","unsent","attempted","unre\
adMentions","nextMention","unsentTags","selections","expired","expiredMillis","collapsedThreads","unreadReplies","unread\
Threads","threads","mainLine","mainOnly","unsentRead","unsentFollows","revived","hiddenTo","direct","newestBlocked","not\
ificationLevel","timerSeconds","timers","blanks","blankMillis","unsummed","termless","channel","quietReactions","reactio\
nKeys","reactionsPerUser","quietRun"],Pt="tidemark.silent";function xe(s,e=0){return{id:s,priority:y.Background,intervals:[],
floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,consumed:e,activityMillis:0,
doubt:T.NoDoubt,listed:!1,fromNow:!1}}function w(s,e,t){if(!s)throw new x("INVALID_ARGUMENT",`${e} ${t}`)}function Ae(s,e,t){w(typeof e=="string"&&!/\p{Cs}/u.
test(e),s,"must be valid Unicode"),w(X(e).length<=t,s,`must have at most ${t} bytes`)}function Ki(s,e,t){w(/^\P{Cc}+$/u.
test(e),s,"must not be empty, or contain control characters"),Ae(s,e,t)}var We=s=>Ki("timeline",s,320),Sa=s=>/^[^\p{Cc}\p{Cs}]+$/u.
test(s)&&X(s).length<=320,co=s=>/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.test(s)&&!isNaN(Date.parse(
s));function V(s,e){w(Number.isSafeInteger(e)&&e>=0,s,"must be a whole number, and not negative")}function Ji(s){Ki("use\
r",s,255),w(!/#|^_|^role:/.test(s),"user",'must not contain "#", or begin with "_" or "role:"')}function Ra({user:s,device:e,
maxBehind:t=0,maxStoreBytes:i=0}){Ji(s),Ki("device",e,64),Ki("user#device",`${s}#${e}`,255),V("maxBehind",t),V("maxStore\
Bytes",i)}function Pa(s){let{kind:e,id:t,timeline:i,target:r=0,type:n,payload:o,attributes:a,clientTime:d,expectedRevision:l}=s;
We(i),Ki("message_id",t,255),Ae("type",n??"",255),w(Rt(o??"")<=262144,"payload","must have at most 256 KiB");let c=Object.
entries(a??{}).flat();for(let j of[...c,c.join("")])Ae("attributes",j,4096);w(a?.[""]===void 0,"attributes","must not ha\
ve an empty key"),Ct("tags",lo(a));let m=e==="append"&&a?.[Pt]!==void 0;w(m||!F(s),"tags","has a reaction, which must be\
 a silent append"),w(!d||co(d),"client_time","must be in RFC 3339"),V("target",r);let b=e==="edit"||e==="recall",v=b?r>0:
(e==="append"||e==="leave")&&r===0;w(v,"kind","must be append or leave without a target, or edit or recall with one");let M=s.
timerSeconds??0;w(M!==s.timerSeconds||Gi(s),"timerSeconds","goes with an append that is no reaction"),V("timerSeconds",M),
w(M<=js,"timerSeconds","must be at most "+js),l!==void 0&&(w(b,"expectedRevision","goes with an edit or a recall only"),
V("expectedRevision",l))}function Ct(s,e){let t=ao(e);w(!t,s,t??"")}function Ca(s,e,t){We(s),Ae("type",e,255),w(Rt(t)<=16384,
"payload","must have at most 16 KiB")}var Aa={DeviceFrame:{id:"uint64",hello:"Hello",ping:"Ping",renew:"string",subscribe:"Subscribe",unsubscribe:"string",append:"\
AppendRequest",ack:"AckRequest",sync:"SyncRequest",revise:"ReviseRequest",read:"ReadRequest",verify:"VerifyRequest",list_cursors:"\
ListCursorsRequest",signal:"SignalRequest",watch:"Watch",set_participants:"SetParticipantsRequest",list_participants:"Li\
stParticipantsRequest",update_dialogs:"UpdateDialogsRequest",list_dialogs:"ListDialogsRequest",sync_dialogs:"SyncDialogs\
Request",count_tags:"CountTagsRequest",open:"Open",list_threads:"ListThreadsRequest",update_blocks:"UpdateBlocksRequest",
list_blocks:"ListBlocksRequest",search:"SearchRequest",checkpoint:"uint64",accept_withheld:"bool",frames:"DeviceFrame[]",
report:"Report",history:"History",after:"uint64",accept_echo:"bool",accept_hash:"bool"},Hello:{token:"string",user:"stri\
ng",device:"string",subscribe:"Follow[]",app_version:"string",announce_large:"bool"},Ping:{},Subscribe:{timelines:"Follo\
w[]"},AppendRequest:{timeline:"string",message_id:"string",sender:"string",type:"string",payload:"base64",attributes:"st\
ring{}",client_time:"Timestamp",expected_last_seq_id:"uint64",fan_out:"FanOut",advance_sender_cursor:"bool",timer_seconds:"\
uint32",expires_at:"Timestamp",advance_own_line:"bool"},AckRequest:{reader:"string",items:"AckItem[]",rewind:"bool",partial_success:"\
bool"},SyncRequest:{reader:"string",have:"SyncPosition[]",acks:"AckItem[]",max_bytes:"uint32",limit:"uint32",consistency:"\
Consistency",page_token:"string",partial_success:"bool"},ReviseRequest:{timeline:"string",seq_id:"uint64",expected_revision:"\
uint64",message_id:"string",sender:"string",content:"RevisedContent",redact:"bool"},ReadRequest:{timeline:"string",from_seq_id:"\
uint64",before_seq_id:"uint64",newest:"bool",from_time:"Timestamp",to_seq_id:"uint64",to_time:"Timestamp",limit:"uint32",
messages_only:"bool",sender:"string",max_bytes:"uint32",direction:"DIRECTION_UNSPECIFIED|DIRECTION_FORWARD|DIRECTION_BAC\
KWARD",consistency:"Consistency",reader:"string",ack:"ReadAck",without_content:"bool",tags:"string[]",without_reactions:"\
bool",without_replies:"bool",with_summaries:"bool",with_previous_digests:"bool",without_expired:"bool"},VerifyRequest:{timeline:"\
string",points:"VerifyPoint[]",consistency:"Consistency"},ListCursorsRequest:{timeline:"string",reader:"string",read_at_least:"\
uint64",count_only:"bool",page_size:"uint32",page_token:"string",consistency:"Consistency",order:"CURSOR_ORDER_UNSPECIFI\
ED|CURSOR_ORDER_ACTIVITY",timelines:"string[]",with_previews:"bool",max_bytes:"uint32",counts_above:"uint32"},SignalRequest:{
timelines:"string[]",sender:"string",type:"string",payload:"base64"},Watch:{presence:"string[]",receipts:"string[]",merge_receipts:"\
bool"},SetParticipantsRequest:{timeline:"string",add:"Join[]",remove:"string[]",fan_out:"bool",private_read_marks:"bool",
expected_version:"uint64",message:"AppendRequest",always_fan_out:"bool",readers_react:"bool",moderators_mention_all:"boo\
l",collapsed_threads:"bool",direct:"bool",private_deletions:"bool",messenger:"bool",added_by:"string",quiet_reactions:"b\
ool",reaction_limits:"ReactionLimits",channel_above:"uint32"},ListParticipantsRequest:{timeline:"string",user:"string",page_size:"\
uint32",page_token:"string",consistency:"Consistency",kept_deletions:"bool"},UpdateDialogsRequest:{user:"string",updates:"\
DialogUpdate[]",partial_success:"bool"},ListDialogsRequest:{user:"string",prefix:"string",page_size:"uint32",page_token:"\
string",consistency:"Consistency",with_previews:"bool",max_bytes:"uint32",with_hidden:"bool"},SyncDialogsRequest:{user:"\
string",prefix:"string",sync_token:"string",consistency:"Consistency",with_previews:"bool",max_bytes:"uint32"},CountTagsRequest:{
timeline:"string",reader:"string",tags:"string[]",seq_ids:"uint64[]",consistency:"Consistency"},Open:{follow:"Follow",close:"\
string[]"},ListThreadsRequest:{user:"string",prefix:"string",timeline:"string",page_size:"uint32",page_token:"string",consistency:"\
Consistency",with_previews:"bool",max_bytes:"uint32",all:"bool"},UpdateBlocksRequest:{user:"string",block:"string[]",unblock:"\
string[]"},ListBlocksRequest:{user:"string",consistency:"Consistency"},SearchRequest:{query:"string",prefix:"string",timeline:"\
string",sender:"string",type:"string",attributes:"string{}",since:"Timestamp",until:"Timestamp",timelines:"bool",order:"\
SEARCH_ORDER_UNSPECIFIED|SEARCH_ORDER_NEWEST|SEARCH_ORDER_SCORE",page_size:"uint32",page_token:"string"},Report:{number:"\
uint64",marks:"Mark[]"},History:{cluster_id:"string",epoch:"uint32"},Follow:{timeline:"string",after_seq_id:"uint64",digest:"\
base64",newest:"bool",without_reactions:"bool",background:"bool"},FanOut:{recipients:"bool",inboxes:"string[]"},AckItem:{
timeline:"string",delivered_seq_id:"uint64",read_seq_id:"uint64",floor_seq_id:"uint64",main_read_seq_id:"uint64"},SyncPosition:{
timeline:"string",after_seq_id:"uint64",from_cursor:"bool",priority:"SYNC_PRIORITY_UNSPECIFIED|SYNC_PRIORITY_NORMAL|SYNC\
_PRIORITY_HIGH|SYNC_PRIORITY_LOW",digests:"VerifyPoint[]",only:"SeqInterval[]",catch_up:"CatchUp"},Consistency:{linearizable:"\
ConsistencyLinearizable",session:"ConsistencySession",local:"ConsistencyLocal"},RevisedContent:{type:"string",payload:"b\
ase64",attributes:"string{}"},ReadAck:{delivered_seq_id:"uint64",read_seq_id:"uint64"},VerifyPoint:{seq_id:"uint64",digest:"\
base64"},Join:{user:"string",role:"PARTICIPANT_ROLE_UNSPECIFIED|PARTICIPANT_ROLE_READER|PARTICIPANT_ROLE_WRITER|PARTICIP\
ANT_ROLE_MODERATOR",first_seq_id:"uint64",mark_read:"bool"},ReactionLimits:{keys:"string[]",per_user:"uint32"},DialogUpdate:{
timeline:"string",muted:"bool",muted_until:"Timestamp",pinned:"bool",marked_unread:"bool",read_seq_id:"uint64",floor_seq_id:"\
uint64",hide_before_seq_id:"uint64",set_attributes:"string{}",remove_attributes:"string[]",read_tags:"TagMark[]",main_read_seq_id:"\
uint64",notification_level:"NOTIFICATION_LEVEL_UNSPECIFIED|NOTIFICATION_LEVEL_EVERYTHING|NOTIFICATION_LEVEL_MENTIONS|NOT\
IFICATION_LEVEL_NAMED_MENTIONS|NOTIFICATION_LEVEL_NOTHING",follow_threads:"uint64[]",leave_threads:"uint64[]",removed_before_seq_id:"\
uint64"},Mark:{timeline:"string",stored_seq_id:"uint64",read_seq_id:"uint64",main_read_seq_id:"uint64"},SeqInterval:{first:"\
uint64",last:"uint64"},CatchUp:{last_seq_id:"uint64",skip_above:"uint64",newest_stored:"Timestamp"},ConsistencyLinearizable:{},
ConsistencySession:{position:"base64"},ConsistencyLocal:{max_staleness_millis:"uint64"},TagMark:{tag:"string",read_seq_id:"\
uint64"}};var uo=524256,Fs=(s,e)=>t=>typeof t!="object"&&(s?/^-?(0|[1-9]\d*)$/:/^(0|[1-9]\d*)$/).test(String(t))&&Math.abs(Number(
t))<=2**e-1,Da=s=>e=>typeof e=="string"&&s.test(e);function pc(s){if(!Da(/^([A-Za-z\d+/]*|[\w-]*)={0,2}$/)(s))return!1;let e=s.
length%4;return s.endsWith("=")?e===0:e!==1}var gc={string:s=>typeof s=="string",bool:s=>typeof s=="boolean",base64:pc,uint32:Fs(
!1,32),uint64:Fs(!1,64),int32:Fs(!0,31),int64:Fs(!0,63),Timestamp:s=>typeof s=="string"&&co(s),Duration:Da(/^-?\d+(\.\d{1,9})?s$/)};
function ho(s,e){return w(Object.prototype.toString.call(e)==="[object Object]",s,"must be an object"),Object.entries(e).
filter(([,t])=>t!==void 0)}function Ns(s,e,t){let i=t instanceof Date?t.toJSON():t,r=Aa[e];if(e.endsWith("[]")){w(Array.
isArray(i),s,"must be an array");for(let n of i)Ns(s,e.slice(0,-2),n)}else if(e.endsWith("{}"))for(let[n,o]of ho(s,i))Ae(
s,n,uo),Ns(`${s}.${n}`,e.slice(0,-2),o);else if(r)for(let[n,o]of ho(s,i)){let a=r[n.replace(/[A-Z]/g,d=>"_"+d.toLowerCase())];
w(typeof a=="string",n,`is no field of ${s}`),o!==null&&Ns(`${s}.${n}`,a,o)}else{let n=gc[e]?.(i)??(typeof i=="number"||
e.split("|").includes(i));w(n&&typeof i!="bigint",s,"must be of the type "+e),typeof i=="string"&&Ae(s,i,uo)}}function mo(s){
let e=ho("request",s).filter(([,t])=>t!==null).map(([t])=>t);for(let t of e)w(!/^(hello|frames|report|history|after)$/.test(
t),t,"is the device's to send");Ns("request","DeviceFrame",s),w(e.filter(t=>!/^(id$|accept)/.test(t)).length===1,"reques\
t","must have exactly one call"),w(X(JSON.stringify(s)).length<=uo,"request","must have less than 512 KiB of JSON")}var ei={phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0,listLoaded:!1,caughtUp:!1,suspended:!1,readOnly:!1};var De="a",Bs="b",Ws=s=>"t"+s,He=(s,e)=>`m${s}${$s(e)}`,pt=(s,e)=>`s${s}${$s(e)}`,Hs=(s,e)=>`i${s}${$s(e)}`,Yi=s=>"p"+
s,fo=s=>"o"+$s(s),$s=s=>s.toString(16).padStart(16,"0");async function ne(s,e,t){return(await s.scan(e,t)).map(([i,r])=>{
try{let n=JSON.parse(r);if(n?.constructor!==Object)throw new TypeError("no object");return n}catch(n){throw gt(`the reco\
rd ${JSON.stringify(i)} cannot be read`,n)}})}function gt(s,e){return new x("CORRUPT","the local store is damaged: "+s,{
cause:e})}var Gs=()=>new x("NEWER","the local store was written by a newer version");async function La(s,e,t,i=!1){let[r]=await ne(
s,De,De),n=r??{layout:t.length,reader:e,history:""},o=()=>({deletes:[],puts:new Map([[De,JSON.stringify(n)]])});if(r||await s.
commit(o()),i?A(n.reader)!==A(e):n.reader!==e)throw new x("OTHER_ACCOUNT","the local store belongs to another account: "+
n.reader);if(!(n.layout>=0&&n.layout<=t.length))throw Gs();for(let a of t.slice(n.layout)){n.layout++;let d=o();await a(
s,d),await s.commit(d)}return n}var ti=s=>s.commit({deletes:[["","\uFFFF"]],puts:new Map}),Qi=class{#e=new Map;#t=[];async scan(e,t){
return this.#t.slice(this.#i(e),this.#i(t+"\0")).map(i=>[i,this.#e.get(i)])}async commit(e){for(let[t,i]of e.deletes){let r=this.#i(
t);for(let n of this.#t.splice(r,this.#i(i+"\0")-r))this.#e.delete(n)}for(let[t,i]of e.puts)this.#e.has(t)||this.#t.splice(
this.#i(t),0,t),this.#e.set(t,i)}#i(e){let t=0;for(let i=this.#t.length;t<i;){let r=t+i>>>1;this.#t[r]<e?t=r+1:i=r}return t}},
Vs=s=>`${s?.cluster_id??""}/${s?.epoch??0}`;function zs({history:s}){let[,e,t]=/^(.+)\/(\d+)$/s.exec(s)??[];return e?{cluster_id:e,
epoch:Number(t)}:void 0}var ii=class{#e;#t=new Map;note(e,t){if(e==="watch"&&(this.#e=t),e!=="follow"&&e!=="followAgain"&&e!=="forget")return;let[
i,r=y.Background]=t;r===y.Background?this.#t.delete(i):this.#t.set(i,r)}repeat(e){let t=[...this.#t].map(i=>e.run("follo\
wAgain",...i));this.#e&&t.push(e.run("watch",...this.#e));for(let i of t)i.catch(()=>{})}};var bc=()=>new x("SUSPENDED","the device is suspended"),si=class{constructor(e,t,i){this.open=t;this.store=i;this.#r=e}open;store;#e=new Set;#t=new Map;#i=new ii;#r;#s=ei;#n=!1;#o;#a=!1;#d=!1;suspending;#l;get clockOffset(){
return(this.#r??this.#s).clockOffset}get#u(){return this.#s.suspended?bc():ye()}async run(e,...t){for(;this.#l;)await this.#l;
if(e==="logout"){if(this.#a||!this.#r)return this.#b(()=>this.#f());this.#d=!0}if(this.#r){let i=await this.#r.run(e,...t);
return this.#i.note(e,t),i}if(e!=="setOnline"||!this.#s.suspended)throw this.#u;this.#o=!!t[0]}observe(e,t,i){let r={query:e,
observer:t,refused:i},n=!1,o=a=>{this.#p(r,a),this.#e.add(r)};return this.#l?this.#h(()=>n||o(ht)):o(),()=>{n=!0,this.#e.
delete(r),r.detach?.()}}consume(e,t){let i=new Map,r=async n=>{for(;i.has(n.timeline);)await i.get(n.timeline);let o=Promise.
resolve(t(n)).finally(()=>i.delete(n.timeline));return i.set(n.timeline,o.catch(()=>{})),o};this.#t.set(e,r),this.#r?.consume(
e,r)}close(){return this.#h(()=>(this.#d=!0,this.#r?this.#r.close():this.#y()))}suspend(){return this.#b(async()=>{await this.#m(
!1);let e=this.#r;if(e){this.suspending?.(),this.#r=void 0,this.#s=e.status,await e.close(),this.#n=e.offline,this.#o=void 0;
try{await this.#c(!1)}finally{this.#g({phase:"offline",error:void 0,suspended:!0,caughtUp:!1})}}})}resume(){return this.#b(
async()=>{if(await this.#m(!0),this.#r)return;await this.#c(!0);let e=this.#o,t=await this.open(e===void 0?this.#n:!e).catch(
async i=>{throw await this.#c(!1),i});this.#r=t,e===t.offline&&t.run("setOnline",e).catch(()=>{}),this.#i.repeat(t),this.#t.
forEach((i,r)=>t.consume(r,i));for(let i of this.#e)this.#p(i,ht)})}async#m(e){let{phase:t,error:i}=this.#r?.status??this.#s;
if(this.#d)throw ye();if(t==="failed")throw await this.#c(e),new x(i.reason,i.message)}async#c(e){e===this.#a&&(this.#a=
!0,await(e?this.store?.reacquire?.():this.store?.release?.()),this.#a=!e)}async#f(){if(await this.#c(!0),this.#r)return this.#r.
run("logout");await(this.store?ti(this.store):(await this.open(!0)).run("logout")),this.#y()}#y(){this.#d=!0,this.#g({phase:"\
failed",error:Be(ye()),suspended:!1})}#g(e){this.#s={...this.#s,...e};for(let t of this.#e)this.#p(t)}#p(e,t){let i=this.#r,
{query:r,refused:n=t}=e,o=d=>{this.#r===i&&this.#e.has(e)&&e.observer(d)},a=d=>{this.#r===i&&queueMicrotask(()=>this.#e.
delete(e)&&n(d))};if(e.detach=i?.observe(r,o,n&&a),!i){if(r.of==="synced")return a(this.#u);r.of==="status"&&queueMicrotask(
()=>o(this.#s)),this.#s.suspended&&(r.of==="presence"&&queueMicrotask(()=>o({})),r.of==="typing"&&queueMicrotask(()=>o([])))}}async#h(e){
for(;this.#l;)await this.#l;return e()}#b(e){return this.#h(()=>{let t=e().catch(r=>Promise.reject(J(r,"STORE"))),i=()=>this.#l=
void 0;return this.#l=t.then(i,i),t})}};var po="typing",go="typing.stop",Ea=2e3,qa=2*Ea,Ks=class{constructor(e){this.changed=e}changed;#e=new Map;of(e){return[...this.#e.
get(e)?.keys()??[]].sort(H)}start(e,t){let i=this.#e.get(e)??new Map;i.has(t)||this.changed(e),clearTimeout(i.get(t)),i.
set(t,setTimeout(()=>this.stop(e,t),qa)),this.#e.set(e,i)}stop(e,t){let i=this.#e.get(e);i?.has(t)&&(clearTimeout(i.get(
t)),i.delete(t),i.size===0&&this.#e.delete(e),this.changed(e))}clear(){for(let[e,t]of this.#e)for(let i of t.keys())this.
stop(e,i)}},Js=class{#e=new Map;next(e,t){let i=Date.now();for(let[r,n]of this.#e)(i<n||i>=n+qa)&&this.reset(r);if(!t)return this.#e.
delete(e)?go:void 0;if(!(i<(this.#e.get(e)??-1/0)+Ea))return this.#e.set(e,i),po}reset(e){this.#e.delete(e)}};function Te(s,{type:e="",payload:t="",attributes:i={}}){let r={...s,type:e,payload:t,attributes:i};return delete r.withheld,
r}function ri(s){if(!s.gap)return s;let e={...s};return delete e.gap,e}var ni=s=>!s.source&&!!s.revises,Le=s=>!s.revises&&
!s.silent,At=(s,e)=>!!s.threads&&E(e)>0,Dt=(s,e)=>(s.tag??"")===(e.tag??"")&&!s.withoutReplies==!e.withoutReplies,Lt=(s,e)=>!F(
e)&&(!s.tag||Z(e).includes(s.tag))&&!(s.withoutReplies&&E(e)),Qs=(s,e)=>e.kind!=="append"||Lt(s,e);var bo=3e3,vc=5e3,vo=1e4,yc=3e4,wc=4,kc=8192,xc=32,Tc=4,_c=6e4,Ys=class{factor=1;#e=0;allows(e,t=0){return this.factor*(e+
(t>kc?t/wc:0))}ranOut(){this.factor=Math.min(2*this.factor,xc),this.#e=Date.now()}waited(e){let t=e<bo;t&&Math.abs(Date.
now()-this.#e)<_c||(t&&(this.factor=Math.max(this.factor/2,1)),this.#e=Date.now())}},Xs=class{constructor(e,t){this.patience=
e;this.watched=t;this.#d()}patience;watched;#e=new Map;#t=0;#i=0;#r;#s=!1;#n="waiting";#o=Date.now();#a;sent(e){if(e.ping)
return this.#u();this.#t+=JSON.stringify(e).length,h(e.id)&&(this.#e.set(h(e.id),this.#t),this.#t=0,this.#n==="idle"&&this.#d())}heard(e){
this.#n!=="idle"&&this.patience.waited(Date.now()-this.#o),this.#e.delete(h(e.id)),this.#i=e.coming_bytes??0,this.#s||=!!e.
welcome,e.pong&&(this.#t=0),this.#e.size>0||this.#i>0?this.#d():this.stop()}measured(e){this.#r=Math.min(this.#r??bo,e)}stop(){
this.#n="idle",clearTimeout(this.#a)}#d(){if(this.#n="waiting",this.#o=Date.now(),this.#s)return this.#c(bo+2*(this.#r??
0),()=>this.#l());this.#c(yc*Math.min(this.patience.factor,Tc),()=>this.#m(0))}#l(){this.#n="suspicious",this.watched.probe()}#u(){
if(this.#n==="pinged")return;this.#n==="idle"&&(this.#o=Date.now());let e=this.#n==="suspicious"?vc+2*(this.#r??0):vo;this.#n=
"pinged",this.#m(this.watched.pongTime()??e)}#m(e){let t=[...this.#e.values()].reduce((o,a)=>o+a,this.#t+this.#i),i=this.
patience.allows(e,t),r=Date.now()+i,n=()=>{this.patience.ranOut(),this.watched.silent()};if(i===0)return n();this.#c(i,()=>Date.
now()>r+1e3?this.#c(1e3,n):n())}#c(e,t){clearTimeout(this.#a),this.#a=setTimeout(t,e)}};var oi="NOT_ATTEMPTED";function q(s){return!s||s.title===oi?!0:s.retry_after_millis!==void 0||(s.status??0)>=500||s.status===
401}var $e=s=>s?.title==="UPGRADE_INCOMPLETE"||s?.status===501,Et=s=>!!s&&q(s)&&(s.retry_after_millis===void 0||s.title===
"OUTCOME_UNKNOWN");function Ia(s,e){let t=[s].flat(),i=o=>/^(https|wss):/.test(o),r=Math.floor(Math.random()*t.length),n;return o=>{let a=t[r++%
t.length].replace(/\/$/,""),d=n&&(i(n)||!i(a))?n:a;return n=void 0,e(d,{frame(l){n=l.goodbye?.metadata?.elsewhere??n,o.frame(
l)},closed:l=>o.closed(l)})}}var Zs=new WeakMap,qt=class extends x{constructor(){super("OFFLINE","the stream has to be o\
pened again")}};var It=class extends x{constructor(t){super(t.title??"",`${t.title}: ${t.detail}`);this.problem=t}problem},Mc=3e5,er=8,Oc=8,
ja=2**40,tr=class{constructor(e,t,i){this.options=e;this.owner=t;this.#a=new Xs(i,{probe:()=>this.probe(),pongTime:()=>this.#s?.
pongTime,silent:()=>this.end(ie("the gateway is silent"))}),this.#y().catch(r=>this.end(r))}options;owner;#e=new Set;#t=new Map;#i=[];#r=[];#s;#n=!1;#o=ja;#a;#d=[];#l=0;#u=0;#m=0;#c;#f;welcome={};welcomed=!1;upgraded=!1;async#y(){
let{user:e,device:t,appVersion:i,dial:r}=this.options,n=await this.options.token?.();if(this.#n)return;this.#s=r({frame:a=>this.#h(
a),closed:a=>this.end(a)});let o={user:e,device:t,token:n,app_version:i};Zs.set(o,async()=>{this.upgraded=!0,this.#n||await this.
owner.upgraded()}),this.#b({hello:o},a=>{if(!a.welcome)return this.end(ie("the gateway has sent no welcome"));this.welcome=
a.welcome,this.welcomed=!0,this.#r=[];for(let d=0;d<er;d++)this.#g(d);this.owner.welcomed(),this.#k(Math.max(a.welcome.heartbeat_millis??
0,100)),this.#_(a.welcome)})}get dialled(){return!!this.#s}get alive(){return!this.#n}end(e){if(!this.#n){this.#n=!0,this.#e.
forEach(t=>clearTimeout(t)),this.#a.stop(),this.#s?.close();for(let t of this.#i.splice(0))t.reject(e instanceof qt?e:ie());
this.owner.ended(J(e,"OFFLINE"))}}send(e){this.#n||(this.#u=Date.now(),e.append&&!this.welcomed&&this.#r.push(e),this.#a.
sent(e),this.#s.send(e))}call(e){return new Promise((t,i)=>{if(this.#n)throw ie();let r=this.#i.push({request:e,resolve:t,
reject:i})-1;r<er&&this.welcomed&&this.#g(r)})}#g(e){let t=this.#i[e];t&&this.#b(t.request,i=>{this.#i.splice(this.#i.indexOf(
t),1),this.#g(er-1),t.resolve(i)})}watch(e){if(!this.welcomed)return;let t=this.#f;this.#f=e,t||this.#p()}#p(){let e=this.#f;
this.#b({watch:{...e,merge_receipts:this.welcome.merges_receipts||void 0}},({problem:t})=>{if(t&&q(t))return this.#w(1e3,
()=>this.#p());this.owner.watched(e,t),this.#f!==e?this.#p():this.#f=void 0})}probe(){if(!this.welcomed)return;let e=Date.
now();this.#d.push(this.#b({ping:{}},({pong:t={}})=>this.#x(e,t))),this.#d.length>Oc&&this.#t.delete(this.#d.shift())}#h(e){
if(this.#n||(this.#a.heard(e),this.#l=Date.now(),e.coming_bytes))return;if(((e.problem??e.report_failed?.problem)?.status??
0)>=500&&(this.#m=0),e.goodbye){for(let{id:r}of this.#r)this.owner.frame({id:r,problem:{title:oi}});return this.#M(e.goodbye)}
let t=h(e.id);if(t<ja)return this.owner.frame(e);let i=this.#t.get(t);this.#t.delete(t),i?.(e)}#b(e,t){let i=++this.#o;return this.#t.
set(i,t),this.send({...e,id:String(i)}),i}#w(e,t){if(this.#n)return;let i=setTimeout(()=>this.#e.delete(i)&&t(),Math.min(
e,2**31-1));this.#e.add(i)}#M(e){let t=this.welcomed&&e.title==="INVALID_ARGUMENT"?this.#i.splice(0,er):[];for(let i of t)
i.reject(new It(e));this.end(new It(t.length>0?{...e,retry_after_millis:0}:e))}#k(e){let t=Date.now(),i=t-Math.min(this.#l,
this.#u),r=this.upgraded&&t-this.#m<Mc&&i>=0&&i<e,n=t+e-(r?i:0);r||this.probe(),this.#w(n-t,()=>{Date.now()>n+e+vo?this.
end(ie("the device has slept")):this.#k(e)})}#x(e,t){let i=Math.abs(Date.now()-e)/2;this.#a.measured(2*i);let r=this.#s.
clockStep??1,n=Math.round(h(t.clock_millis)+r/2-e-i),o=Math.ceil(i+r/2)+1,a=this.#c,d=a&&Math.abs(n-a.clockOffset)>o+a.clockError;
h(t.clock_millis)&&(!a||o<=a.clockError||d)&&(this.#c={clockOffset:n,clockError:o}),this.#m=t.cluster_available?Date.now():
0,this.owner.pong(!!t.cluster_available,this.#c)}#_({expires_in_millis:e}){let{token:t}=this.options;if(e===void 0||!t)return;
let i=h(e)/2,r=o=>this.#_(o?.welcome??{expires_in_millis:String(i)}),n=async()=>this.#b({renew:await t()},r);this.#w(Math.
max(i,100),()=>n().catch(()=>r()))}};var Sc=1e3,Ua=3e4,ir=class{constructor(e,t){this.options=e;this.subscriber=t;let{signal:i}=this.#a;globalThis.addEventListener?.(
"online",()=>this.#d(!0),{signal:i}),globalThis.addEventListener?.("offline",()=>this.#d(!1),{signal:i});let r=()=>document.
hidden?t.suspending():this.#l();globalThis.document?.addEventListener("visibilitychange",r,{signal:i});let n={signal:i,capture:!0};
globalThis.document?.addEventListener("freeze",()=>t.suspending(),n),globalThis.addEventListener?.("pagehide",()=>t.suspending(),
n),this.wanted=!e.offline}options;subscriber;status=ei;#e;#t;#i=0;#r;#s=new Ys;#n;wanted;#o=!1;#a=new AbortController;begin(e){
this.#n=e,this.status.phase!=="stopped"&&this.setOnline(this.wanted)}setOnline(e){this.wanted=e,this.#u(e?"connecting":"\
offline")}fail(e){this.#a.abort(),this.#u("failed",e)}watch(e){this.#r=e,this.status.phase==="online"&&this.#e.watch(e)}async call(e){
if(this.status.phase!=="online")throw ie();if(e.search&&this.#e.welcomed&&!this.#e.welcome.searches)throw new x("UNSUPPO\
RTED","the gateway does not search: start it with --search");return this.#e.call(e).catch(t=>t instanceof qt?this.call(e):
Promise.reject(t))}async search(e){let{search:t,problem:i}=await this.call({search:e});if(!t)throw Ds(i);return t}hurry(){
this.status.phase==="connecting"&&!this.#e&&this.#u("connecting")}#d(e){this.wanted&&this.status.phase!=="stopped"&&this.#u(
e?"connecting":"offline")}#l(){this.status.phase==="online"?this.#e.probe():this.hurry()}#u(e,t){if(this.status.phase!==
"failed"){if(this.#e?.end(ie()),clearTimeout(this.#t),this.#i=0,this.#n&&e!=="failed")return this.#m("offline",this.#n);
this.#m(e,t),e==="connecting"&&this.#f()}}#m(e,t){this.#c({phase:e,error:t&&{reason:t.reason,message:t.message}})}#c(e){
this.status={...this.status,...e},this.subscriber.statusChanged()}#f(){let e=Date.now(),t=async()=>{try{return await this.
options.token()}catch(r){throw r instanceof ut&&queueMicrotask(()=>i.end(r)),r}},i=new tr({...this.options,token:this.options.
token&&t},{upgraded:()=>this.subscriber.connected(i),welcomed:()=>{this.#c({phase:"online",error:void 0,clusterAvailable:!0,
receiptsOnScreen:i.upgraded}),i.upgraded||this.subscriber.connected(i),this.#r&&i.watch(this.#r)},frame:r=>this.subscriber.
frame(r),watched:(r,n)=>this.subscriber.watched(r,n),pong:(r,n)=>{this.#c({clusterAvailable:r}),n&&this.subscriber.measured(
n)},ended:r=>{if(this.#e=this.#r=void 0,(i.welcomed||i.upgraded)&&this.subscriber.disconnected(),r instanceof qt&&i.welcomed)
return this.#f();i.welcomed||(this.#o||=i.dialled&&!(r instanceof It)),Date.now()-e>Ua&&(this.#i=0),this.#y(r)}},this.#s);
this.#e=i}#y(e){if(e instanceof ut)return this.#m("stopped",e);let t=e instanceof It?e.problem:void 0;if(t?.title==="REP\
LACED"&&this.#o)this.#o=!1;else if(!q(t)||t?.status===401&&!this.options.token)return this.#m("stopped",e);let i=Math.random()*
Math.min(Sc*2**this.#i++,Ua);this.#m("connecting",e),this.#t=setTimeout(()=>this.#f(),t?.retry_after_millis??i)}};var p=(s,e=Number.MAX_SAFE_INTEGER)=>({first:s,last:e}),R=s=>p(s,s);function k(s,e){for(let t=0,i=s.length;t<i;){let r=t+
i>>>1,n=s[r];if(n.last<e)t=r+1;else if(n.first>e)i=r;else return n}}function yo(s,e){return e.last<e.first||(k(s,e.first)?.
last??-1)>=e.last}function P(s,e){if(e.last<e.first)return s;let t=[],i=[];for(let r of s)r.last+1<e.first?t.push(r):r.first>
e.last+1?i.push(r):e=p(Math.min(r.first,e.first),Math.max(r.last,e.last));return[...t,e,...i]}function _(s,e){if(e.last<
e.first)return s;let t=[];for(let i of s)i.first<e.first&&t.push(p(i.first,Math.min(i.last,e.first-1))),i.last>e.last&&t.
push(p(Math.max(i.first,e.last+1),i.last));return t}function sr(s,e){let t=[],i=0;for(let r of s){let{first:n}=r;for(let o;(o=
e[i])&&o.first<=r.last&&(o.first>n&&t.push(p(n,o.first-1)),n=Math.max(n,o.last+1),!(n>r.last));i++);n<=r.last&&t.push(p(
n,r.last))}return t}function _e(s,e){return s.map(t=>p(Math.max(t.first,e.first),Math.min(t.last,e.last))).filter(t=>t.first<=
t.last)}function Fa(s,e,t){for(let i of[..._e(s,p(1,e))].reverse()){if(i.last+1-i.first>=t)return i.last+1-t;t-=i.last+1-
i.first}return 1}var[ai,Xi,Zi]=[0,1,2];function bt(s){let e=s.attributes?.["tidemark.priority"];return e==="low"?ai:e==="high"?Zi:Xi}var es="tidemark.salt",Rc=/^[A-Za-z0-9_-]{22}$/;function he(s){if(!Rc.test(s.attributes?.[es]??""))return s;let e={...s.
attributes};return delete e[es],{...s,attributes:e}}function Na(s){return s.kind==="arrived"?{...s,new:he(s.new)}:s.kind===
"revised"?{...s,old:he(s.old),new:he(s.new)}:"operation"in s?{...s,operation:he(s.operation)}:s}var Pc=256,Cc=100,Ba=s=>new Promise(e=>setTimeout(e,s)),rr=class{constructor(e){this.access=e}access;handlers=new Map;#e=new Set;#t=[
ai,Xi,Zi].map(()=>new Map);wake(e,t){for(let i of this.#t)i.delete(e);for(let[i,r]of this.handlers)!t||!e.startsWith(i)||
t.consumed>=t.complete||(this.#t[bt(t)].set(e,t.priority),!this.#e.has(e)&&(this.#e.add(e),this.#r(e,r).catch(()=>this.#e.
delete(e))))}#i(e){let t=this.#t.findIndex(i=>i.has(e)&&i.get(e)!==y.OnScreen);return t>=0&&!this.access.ended()&&this.#t.
slice(t+1).some(i=>i.size>0)}async#r(e,t){let[i,r,n]=await this.access.look(async o=>{let a=o.timeline(e)??xe(e),d=Math.
min(Math.max(a.consumed,$(a)-1)+Pc,a.complete);return[a.consumed,d,await o.messages(e,p(a.consumed+1,d))]});for(let o of n)
for(this.#i(e)&&await Ba(Cc);!this.access.ended()&&!await Ac(t,o);)await Ba(1e3);await this.access.write((o,a)=>(this.#e.
delete(e),o.markConsumed(a,e,i,r)))}};async function Ac(s,e){try{return await s(he(e)),!0}catch{return!1}}var di=class{constructor(e,t,i){this.field=e;this.limit=t;this.unit=i}field;limit;unit;#e=new Map;#t=new Map;all=new Set;check(e,t){
let i=new Set(this.of(e).filter(o=>this.#t.get(o)===1)),r=new Set(t.filter(o=>i.has(o)||!this.all.has(o))),n=this.all.size-
i.size+r.size;w(n<=this.limit,this.field,`would have ${n} ${this.unit} on this device; limit is ${this.limit}`)}set(e,t){
this.#i(e,-1),t.length>0?this.#e.set(e,[...new Set(t)]):this.#e.delete(e),this.#i(e,1)}#i(e,t){for(let i of this.of(e)){
let r=(this.#t.get(i)??0)+t;this.#t.set(i,r),this.all.add(i),!(r>0)&&(this.#t.delete(i),this.all.delete(i))}}of(e){return this.#e.
get(e)??[]}};var nr=class{constructor(e,t){this.timeline=e;this.changed=t}timeline;changed;open=!1;nextPage="";#e=new Map;#t=0;#i=!1;counts;#r;byUser(){
if(!this.#i)return;let e=new Map;for(let[t,{delivered:i,read:r}]of this.#e){let n=A(t),o=e.get(n)??{delivered:0,read:0};
t===n&&(o.read=r),o.delivered=Math.max(o.delivered,i,o.read),e.set(n,o)}return Object.fromEntries(e)}take({reader:e="",delivered_seq_id:t,
read_seq_id:i,log_index:r}){let n=h(r);e.endsWith("#tidemark.hidden")||n<(this.#e.get(e)?.logIndex??0)||(this.#e.set(e,{
delivered:h(t),read:h(i),logIndex:n}),this.#i=!0,this.changed())}count(e){if(this.clear(),!!e.read?.length){this.counts=
e,this.nextPage=void 0;for(let t of e.highest??[])this.take({...t,reader:t.user})}}readBy(e){if(!this.counts)return;let t={};
for(let i of e.map(u)){for(let r of this.counts.read??[])u(r)<=i&&(t[i]=h(r.users));i>h(this.counts.last_seq_id)&&(t[i]=
0)}return t}restart(e){this.open=e,this.nextPage=e?void 0:"",this.#t++,clearTimeout(this.#r);for(let t of this.#e.values())
t.logIndex=0}clear(){this.restart(this.open),this.nextPage="",this.#e.clear(),this.counts=void 0,this.#i=!0,this.changed()}async list(e){
let t=this.#t,i=this.nextPage;if(i===void 0)return;this.nextPage=void 0;let r={list_cursors:{timeline:this.timeline,page_size:1e3,
page_token:i}},{list_cursors:n,problem:o}=await e(r).catch(()=>({}));if(t!==this.#t)return;let a=d=>{this.nextPage=d,this.
list(e)};for(let d of n?.cursors??[])this.take(d);n?a(n.next_page_token||void 0):q(o)&&(this.#r=setTimeout(a,o?.retry_after_millis??
1e3,i))}};var or=class{constructor(e){this.changed=e}changed;#e=new Map;#t=new Map;#i=new Set;#r=!1;find(e=""){return this.#e.get(
e)}of(e){return this.#e.has(e)||this.#e.set(e,new nr(e,()=>this.changed(e))),this.#e.get(e)}opening(e){return this.find(
this.#t.get(e))}needsWatch(e){return!this.#r||this.#i.has(e)}reset(e){this.#r=e,this.#t.clear(),this.#i.clear();for(let t of this.#e.
values())t.restart(!1)}clear(e){for(let[t,i]of this.#e)(!e||t===e)&&i.clear()}keep(e){for(let[t,i]of this.#e)i.open||e.includes(
t)||(i.restart(!1),this.#e.delete(t))}sent({id:e,open:t,subscribe:i,unsubscribe:r}){for(let n of t?.close??[])this.#s(n);
r&&this.#s(r);for(let{timeline:n="",background:o}of i?.timelines??[])this.#s(n),o||this.#i.add(n);if(t){let n=t.follow.timeline;
this.#i.delete(n),this.#t.set(e,n),this.of(n).restart(!0)}return!!(t??i??r)}received({id:e,opened:t,ended:i}){let r=this.#t.
get(e)??i?.metadata?.timeline;return r?(this.#t.delete(e),t?t.next_page_token&&this.find(r)?.open&&(this.of(r).nextPage=
t.next_page_token):this.#s(r),!0):!1}#s(e){this.#i.delete(e),this.find(e)?.open&&this.of(e).restart(!1)}};var Dc=64,Lc=262144,Ec=8e3,Wa=(s,e,t)=>`${s}
${e}
${A(t)}`,ar=class{constructor(e){this.changed=e}changed;#e=new Map;take(e){switch(e.kind){case"history_changed":return this.
forget("");case"diverged":case"deleted":case"left":return this.forget(`${e.timeline}
`);case"revised":return this.forget(`${e.timeline}
${u(e.new)}
`);case"news":e.frame.signal?.type==="tidemark.stream"&&this.#i(e.frame.signal)}}over({timeline:e,messages:t,blocked:i}){
let r;for(let n of t){let o=this.#e.get(Wa(e.id,u(n),n.sender));!o?.timer||n.revision||i?.includes(u(n))||(r??={},r[u(n)]=
Pe({payload:we(o.text)}).replace(/\uFFFD$/,""))}return r}forget(e){for(let t of this.#e.keys())t.startsWith(e)&&this.#t(
t)}#t(e){clearTimeout(this.#e.get(e)?.timer),this.#e.delete(e),this.changed(e.split(`
`)[0])}#i(e){let t=qs(e),i=/^(\d+) (\d+) /.exec(String.fromCharCode(...t.subarray(0,32))),r=e.timelines?.[0];if(!i||!r)return;
let n=Wa(r,Number(i[1]),e.sender),o=this.#e.get(n),a=t.subarray(i[0].length),d=Number(i[2]),l=d+a.length,c=o&&(o.timer||
d>0)?o.text:new Uint8Array;if(d>c.length||l===0||l>Lc)return;let m={text:new Uint8Array(Math.max(l,c.length))};m.text.set(
a,d),m.text.set(c),m.timer=setTimeout(()=>{m.timer=void 0,this.changed(r)},Ec),clearTimeout(o?.timer),this.#e.delete(n),
this.#e.set(n,m),this.changed(r),this.#e.size>Dc&&this.#t(this.#e.keys().next().value)}};var qc=1024,Ha=32,dr=s=>/^(presence|typing|receipts|shown)$/.test(s.of),Ic=JSON.stringify({presence:[],receipts:[]}),li=class{constructor(e,t){
this.user=e;this.source=t}user;source;shown=new di("the screen",Ha,"conversations");#e=new di("presence",qc,"users");#t=new di(
"receipts",Ha,"timelines");#i=new Set;#r=new Set;#s=new Map;#n=new Ks(e=>this.#p(t=>t.of==="typing"&&t.timeline===e));#o=new or(
e=>this.#p(t=>t.of==="receipts"&&t.timeline===e));#a=new ar(e=>this.source.overlayChanged?.(e));#d;#l=!1;observe(e,t){let i={
query:e,observer:t},r=e.of==="presence"?[]:[e.timeline];return this.#c(i,e.of==="presence"?e.users:[],e.of==="receipts"?
r:[],r),this.#r.add(i),this.#h(i),()=>{this.#r.delete(i)&&this.#c(i,[],[],[])}}watch(e,[t,i]){let r=new Set(this.#e.of(e));
return this.#c(e,t,i,[]),i.length>0?this.#i.add(e):this.#i.delete(e),this.#g(t.filter(n=>!r.has(n))).map(([n,o])=>({user:n,
devices:o}))}connected(e){this.#d={wish:Ic,watched:[]},this.#o.reset(e),this.#f()}disconnected(){this.#d=void 0,this.#o.
reset(!1),this.#n.clear(),this.#a.forget(""),this.#s.clear(),this.#p(e=>e.of==="presence")}watching({presence:e,receipts:t=[]}){
let i=new Set(e??this.#s.keys());for(let r of this.#s.keys())i.has(r)||this.#s.delete(r);this.#d&&(this.#d.watched=t);for(let r of t)
this.#o.find(r)?.counts&&this.#m({timeline:r});this.#f()}sent(e){this.#d&&this.#o.sent(e)&&this.#f()}received(e){let t=e.
opened&&!e.opened.receipt_counts?this.#o.opening(e.id):void 0;t?.counts&&this.#m({timeline:t.timeline}),this.#o.received(
e)&&this.#f();let i=e.opened?.receipt_counts?.timeline;if(i&&this.#d?.watched.includes(i)&&(this.#o.of(i).nextPage=""),!e.
presence)return;let{user:r="",devices:n=0}=e.presence;this.#s.set(r,n),this.#p(o=>o.of==="presence"&&o.users.includes(r))}take(e){
if(this.#d&&this.#a.take(e),e.kind==="arrived"&&!e.new.silent&&this.#n.stop(e.timeline,A(e.new.sender)),(e.kind==="histo\
ry_changed"||e.kind==="diverged"||e.kind==="deleted")&&(this.#o.clear("timeline"in e?e.timeline:void 0),this.#f()),e.kind!==
"news"||!this.#d)return;let{receipt:t,signal:i,receipt_counts:r}=e.frame;r&&!this.#d.watched.includes(r.timeline)&&this.#m(
r),t&&this.#u(t);let n=A(i?.sender);if(!(!i||!n||n===this.user))for(let o of i.timelines??[])i.type===po&&this.#n.start(
o,n),i.type===go&&this.#n.stop(o,n)}overlaid(e){let t=this.#a.over(e),i=this.#o.find(e.timeline.id)?.readBy(e.messages);
return{...e,...t&&{streamed:t},...i&&{readBy:i}}}end(){this.#r.clear(),this.disconnected()}#u(e){let t=this.#o.find(e.timeline);
t?.counts&&A(e.reader)!==this.user&&this.#m({timeline:e.timeline}),t?.take(e)}#m(e){this.#o.find(e.timeline)?.count(e),this.
source.overlayChanged?.(e.timeline),this.#f()}#c(e,t,i,r){let n=[[this.#e,t],[this.#t,i],[this.shown,r]],o=this.shown.all.
size;for(let[a,d]of n)a.check(e,d);for(let[a,d]of n)a.set(e,d);this.shown.all.size!==o&&this.source.shownChanged(),this.#f()}#f(){
this.#l||queueMicrotask(()=>this.#y()),this.#l=!0}#y(){this.#l=!1;let e=[...this.#r].flatMap(o=>this.#t.of(o));this.#o.keep(
e);let t=this.#d;if(!t)return;let i=[...this.#i].flatMap(o=>this.#t.of(o)),r=[...this.#t.all].filter(o=>i.includes(o)||this.#o.
needsWatch(o)),n={presence:[...this.#e.all].sort(),receipts:r.sort()};t.wish!==JSON.stringify(n)&&this.source.watch(n),t.
wish=JSON.stringify(n),t.watched=t.watched.filter(o=>r.includes(o));for(let o of e){let a=this.#o.of(o);(a.open||t.watched.
includes(o))&&a.list(this.source.call)}}#g(e){return e.filter(t=>this.#s.has(t)).map(t=>[t,this.#s.get(t)])}#p(e){for(let t of this.#r)
!t.due&&e(t.query)&&this.#h(t)}#h(e){e.due=!0,queueMicrotask(()=>{if(e.due=!1,!this.#r.has(e))return;let t=this.#b(e.query),
i=e.told;e.told=JSON.stringify([t]),e.told!==i&&e.observer(t)})}#b(e){return e.of==="presence"?Object.fromEntries(this.#g(
e.users)):e.of==="typing"?this.#n.of(e.timeline):e.of==="receipts"?this.#o.of(e.timeline).byUser():void 0}};var ci=class{beneath=new Map;#e=new Map;follow(e,t,i){let r=this.#e.get(t)??new Map;i===y.Background?r.delete(e):r.set(e,
i),r.size>0?this.#e.set(t,r):this.#e.delete(t);let n=Math.max(y.Background,...r.values());return this.beneath.has(t)?(this.
beneath.set(t,n),[t,y.OnScreen]):[t,n]}leave(e){let t=[...this.#e].filter(([,i])=>i.has(e));for(let[i,r]of t)r.size===1&&
this.forget(i);return t.filter(([i])=>this.#e.has(i)).map(([i])=>this.follow(e,i,y.Background))}forget(e){this.#e.delete(
e)}*review(e,t,i){for(let[r,n]of this.beneath)e.has(r)||(this.beneath.delete(r),n!==y.OnScreen&&t(r)===y.OnScreen&&(yield[
r,n]));for(let r of e){let n=t(r),o=this.beneath.has(r);(n===void 0?o||!i:o&&n===y.OnScreen)||(this.beneath.set(r,n??y.Background),
yield[r,y.OnScreen])}}};var wo="v",lr=class{constructor(e,t){this.disk=e;this.follow=t}disk;follow;priorities=new ci;#e="{}";async load(){let[e={}]=await ne(
this.disk,wo,wo);this.#e=JSON.stringify(e),this.priorities.beneath=new Map(Object.entries(e))}async apply(e){for(let t of e)
this.#t(),await this.follow(...t);this.#t(),this.disk.riders.size>0&&await this.disk.commit({deletes:[],puts:new Map})}#t(){
let e=JSON.stringify(Object.fromEntries(this.priorities.beneath));e!==this.#e&&this.disk.riders.set(wo,e),this.#e=e}};function cr(s,e,t){return s.hidden||s.id==="settings/"+e?!1:!!(s.listed||s.left||s.role||s.announced>0)||t.has(s.id)}var jc=s=>s.
unread>0||s.markedUnread&&!s.hidden;function jt(s){let e=s.filter(n=>n.listed&&jc(n)&&Us(n.id)),t=e.filter(n=>!n.muted),
i=n=>n.reduce((o,a)=>o+a.unread,0),r={unread:i(e),badge:i(t),unreadDialogs:e.length,badgeDialogs:t.length};for(let{unreadMentions:n,
muted:o}of e)n&&(r.mentions=(r.mentions??0)+n,o&&(r.mutedMentions=(r.mutedMentions??0)+n));return r}var ur=class{constructor(e){this.subject=e}subject;#e=new Set;add(e,t){let i={query:e,observer:t,due:!1};return this.#e.
add(i),this.#t(i),()=>{this.#e.delete(i)}}take({events:e,changed:t,blocksChanged:i},r){let n=e.flatMap(o=>"operation"in o?
[o.timeline]:[]);this.notify(o=>i&&(o.of==="window"||o.of==="blocks")?!0:o.of==="window"?t.includes(o.timeline)||n.includes(
o.timeline):o.of==="timelines"?t.length>0||n.some(a=>!r.timeline(a)?.listed):o.of==="outbox"&&n.length>0)}notify(e){for(let t of this.#e)
e(t.query)&&this.#t(t)}#t(e){if(e.due)return;e.due=!0;let t=i=>queueMicrotask(()=>this.#e.has(e)&&e.observer(i()));if(e.
query.of==="status")return t(()=>(e.due=!1,this.subject.status()));this.subject.look(async i=>{e.due=!1;let r=this.#e.has(
e)&&await this.#i(i,e.query);t(()=>r)}).catch(()=>e.due=!1)}async#i(e,t){if(t.of==="outbox")return e.outbox().map(he);if(t.
of==="blocks")return e.blocks();if("totals"in t)return jt(e.timelines());if(t.of!=="window"){let a=new Set(e.outbox().map(
d=>d.timeline));return e.timelines().filter(d=>!e.isFeed(d.id)&&cr(d,this.subject.user,a)).map($a)}let{timeline:i,messages:r,
pending:n,...o}=await this.subject.view(t.timeline,t);return{...o,timeline:$a(i),messages:r.map(he),pending:n.map(he)}}};
function $a(s){let e=s.newest&&he(s.newest);return e===s.newest?s:{...s,newest:e}}var hr=class{#e=[];send(e,t,i){let r=this.#e.length>0;for(let n of t)this.#e.push([e,n]);r||(t.some(n=>n.open)?i.then(()=>this.
flush()):this.flush())}flush(){for(let[e,t]of this.#e.splice(0))e.send(t)}};var Uc=3e4,Ga="UNAVAILABLE";function Va(s,{timeoutMillis:e,signal:t}){let i=e??Uc,r=[];return new Promise((n,o)=>{let a=()=>o(
new x("CANCELLED","the sync was aborted"));if(t?.aborted)return a();let d="",c=setTimeout(()=>o(new x("DEADLINE_EXCEEDED",
`the sync took over ${i} ms${d}`)),Math.min(i,2**31-1));t?.addEventListener("abort",a),r.push(()=>clearTimeout(c),()=>t?.
removeEventListener("abort",a)),r.push(s.observe({of:"status"},({error:v})=>d=v?": "+v.message:""));let m=()=>r.push(s.observe(
{of:"synced"},n,b)),b=v=>{if(v.reason!==Ga)return o(v);d=": "+v.message;let M=setTimeout(m,1e3);r.push(()=>clearTimeout(
M))};m()}).finally(()=>r.forEach(n=>n()))}async function ko(s,e,t){if(e.length===0)return[];let i=await t({list_cursors:{
reader:s,timelines:e}}).catch(()=>({}));if(i.problem&&q(i.problem))throw new x(Ga,Ds(i.problem).message);if(i.problem&&e.
length>1){let a=[e.slice(0,e.length>>1),e.slice(e.length>>1)];return(await Promise.all(a.map(d=>ko(s,d,t)))).flat()}let{
cursors:r=[],failed:n=[]}=i.list_cursors??{},o=n.filter(({error:a})=>a?.reason==="TIMELINE_NOT_FOUND");return[...r,...o].
map(a=>({head:{timeline:a.timeline,seq_id:a.last_seq_id}}))}var mr=class{#e=new Set;add(e){return this.#e.add(e),()=>{this.#e.
delete(e)}}get waiting(){return this.#e.size>0}review({phase:e,error:t},i){let r=e!=="online"&&e!=="connecting";for(let n of this.#e)
e==="online"&&n.connected?.(),!(!r&&!(i&&n.begun))&&(this.#e.delete(n),r?n.reject(t?new x(t.reason,t.message):ie()):n.resolve())}};var Fc=1e3,za=3e4,fr=class{constructor(e){this.store=e}store;readOnly;riders=new Map;#e=new Qi;#t=[];#i=0;#r=0;get pause(){
return this.#i}async scan(e,t){let i=await this.store.scan(e,t);if(!this.readOnly)return i;let r=i.filter(([n])=>!this.#t.
some(([o,a])=>o<=n&&n<=a));return[...new Map([...r,...await this.#e.scan(e,t)])].sort(([n],[o])=>n<o?-1:1)}async commit(e){
return this.riders.forEach((t,i)=>e.puts.set(i,t)),this.riders.clear(),this.readOnly?(this.#t=this.#t.concat(e.deletes),
this.#e.commit(e)):this.#s(e)}async probe(){return this.#s({deletes:[],puts:new Map(await this.store.scan(De,De))})}retry(){
this.readOnly=void 0,this.#e=new Qi,this.#t=[]}async#s(e){try{await this.store.commit(e)}catch(t){let i=J(t,"STORE");throw i.
reason!=="STORE"||(this.readOnly=new x("READ_ONLY","the local store cannot be written: "+i.message,{cause:t}),this.#i=Date.
now()-this.#r>2*za?Fc:Math.min(2*this.#i,za),this.#r=Date.now()),i}}};var Ka=1e3,Nc=100;function ts(s,e){let t=new Set(s);for(let{user:i,blocked:r}of e)r?t.add(i):t.delete(i);return t}var pr=class{constructor(e,t){
this.ledger=e;this.link=t}ledger;link;#e={users:[],version:0,history:"",unsent:[],own:[]};#t=!1;#i=[];async load(){let[e=this.#e]=await ne(
this.ledger.store,Bs,Bs);if(![e.users,e.unsent,e.own].every(Array.isArray))throw gt("the blocks lack a field");this.#e=e,
this.ledger.blocked=ts(e.users,e.unsent),this.#i=e.unsent.map(t=>t.user)}hasFound(){return this.#i.length>0}dropFound(){
this.#r(this.#i),this.#s()}#r(e){let t=i=>!e.includes(i);this.#e.unsent=this.#e.unsent.filter(i=>t(i.user)),this.#e.attempted&&=
this.#e.attempted.filter(t),this.#i=this.#i.filter(t)}hasUnsent(){return this.#e.unsent.length>0}users(){return[...this.
ledger.blocked].sort(H)}has(e){return this.ledger.blocked.has(A(e))}check(e,t){Ji(e),w(e!==this.ledger.config.user,"user",
"must be another user");let i=!t||this.has(e)||this.ledger.blocked.size<Ka;w(i,"user",`cannot be blocked: the limit is ${Ka}\
 users`)}set(e,t){this.#r([e]),this.#e.unsent.push({user:e,blocked:t}),this.#s()}#s(){let e=this.ledger.blocked,t=ts(this.#e.
users,this.#e.unsent);if(this.ledger.blocked=t,this.ledger.batch.puts.set(Bs,JSON.stringify(this.#e)),e.size===t.size&&[
...e].every(r=>t.has(r)))return;this.ledger.out.blocksChanged=!0;let i=[...e].some(r=>!this.has(r));for(let r of this.ledger.
timelines.values())r.unreadMentions||i&&r.unread>0?this.ledger.change(r.id).uncounted=!0:this.has(r.newest?.sender)!==!!r.
newestBlocked&&this.ledger.change(r.id)}isOutdated(){let{users:e,version:t,history:i}=this.#e,{blocksVersion:r}=this.link,
n=(e.length>0||t>0)&&i!==this.ledger.account.history;return this.link.hasTerms()&&r!==void 0&&(r!==t||n)}request(e){!this.
link.hasTerms()||this.link.busy.has("blocks")||(this.isOutdated()?this.list("blocks"):e&&!this.link.awaitsSync()&&this.hasUnsent()&&
this.#a())}list(e,t){let{history:i}=this.ledger.account,r=this.link.blocksVersion;this.link.ask(e,{list_blocks:{user:this.
ledger.config.user}},({list_blocks:n,problem:o})=>(!n&&q(o)?this.link.pause(o):i===this.ledger.account.history&&(this.link.
blocksVersion===r&&(this.link.blocksVersion=void 0),n&&this.#n(n.users??[],h(n.version),i)),t?.()))}#n(e,t,i){this.#o(e,
t);let{own:r,unsent:n}=this.#e;for(let o of i===this.#e.history?[]:r)!e.includes(o)&&!n.some(a=>a.user===o)&&n.push({user:o,
blocked:!0});this.#e={users:e,version:t,history:i,unsent:n,own:r.filter(o=>e.includes(o))},this.#s()}#o(e,t){let i=this.#e;
if(!(!i.attempted||t<=Math.max(i.version,i.applied??0))){for(let r of i.unsent)i.attempted.includes(r.user)&&(r.blocked===
e.includes(r.user)?i.own=[...ts(i.own,[r])].sort(H):this.ledger.emit({kind:"refused",timeline:this.ledger.settings,reason:"\
OUTDATED"}));this.#r(i.attempted)}}#a(){let e=(d,l)=>d.filter(c=>c.blocked===l),{unsent:t}=this.#e,{history:i}=this.ledger.
account,r=[...e(t,!1),...e(t,!0)].slice(0,this.#t?1:Nc),[n,o]=[!0,!1].map(d=>e(r,d).map(l=>l.user)),a={user:this.ledger.
config.user,block:n,unblock:o};this.#e.attempted=r.map(d=>d.user),this.#s(),this.link.ask("blocks",{update_blocks:a},({update_blocks:d,
problem:l})=>{if(this.link.doubtOutcome(l),Et(l)||(this.#e.attempted=void 0),this.#s(),!d&&q(l))return this.link.pauseOutbox(
l);let c=this.#e;if(d)c.applied=h(d.applied_index),c.users.length===0&&(c.history=i),c.users=[...ts(c.users,r)],c.own=[...ts(
c.own,r)].sort(H);else if(r.length>1){this.#t=!0;return}else this.ledger.emit({kind:"refused",timeline:this.ledger.settings,
reason:l?.title??""});c.unsent=c.unsent.filter(m=>!r.some(({user:b,blocked:v})=>b===m.user&&v===m.blocked)),this.#t&&=c.
unsent.length>0,this.#s()})}};function N(s,e){let t=Object.entries(s??{}).filter(([i,r])=>r!==void 0&&!e?.(i,r));return t.length>0?Object.fromEntries(
t):void 0}var is={"named-mentions":"NOTIFICATION_LEVEL_NAMED_MENTIONS",nothing:"NOTIFICATION_LEVEL_NOTHING"},gr={muted:void 0,
mutedUntilMillis:void 0,notificationLevel:void 0},xo=(s,e)=>s.muted===e.muted&&s.mutedUntilMillis===e.mutedUntilMillis&&
s.notificationLevel===e.notificationLevel;function Ut(s,e){let t=typeof e.muted=="boolean"?e:s;return N({...s,muted:t?.muted,
mutedUntilMillis:t?.mutedUntilMillis||void 0,notificationLevel:t?.notificationLevel&&is[t.notificationLevel]&&t.notificationLevel,
pinned:e.pinned??s?.pinned,markedUnread:e.markedUnread??s?.markedUnread,attributes:N({...s?.attributes,...e.attributes})})}
function ss(s,e){let t={...s,attributes:N(s?.attributes,(i,r)=>e.attributes?.[i]===r)};return xo(t,e)&&Object.assign(t,gr),
t.pinned===e.pinned&&(t.pinned=void 0),t.markedUnread===e.markedUnread&&(t.markedUnread=void 0),N(t)}function me(s={},e){
if(!e)return s;let t=Ut(s,e),i=e.muted===void 0?s.timed:void 0;return N({...t,timed:i,attributes:N(t?.attributes,r=>e.attributes?.[r]===
"")})??{}}function br(s={},e){let t=me(s,e);return["muted","mutedUntilMillis","notificationLevel","pinned","markedUnread"].
some(r=>(s[r]||0)!==(t[r]||0))||Object.keys(e.attributes??{}).some(r=>s.attributes?.[r]!==t.attributes?.[r])}var ui=({payload:s})=>({
muted:s===we("true")});var rs=s=>s.forward?s.first:s.last,fe=(s=[],e)=>({summaries:s,replies:s,tags:new Set(e)}),hi=s=>s.summaries.length+s.tags.
size>0,ns=()=>({pages:[],unrevised:[],fresh:fe(),asking:fe(),wished:fe(),countAt:0,reacted:0,sentMarks:new Map,replied:[],
void:[],postponed:[],retryAt:0,toldTo:0,owedTo:0});function os(s,e=0){let t=ee(s,{}),i=_(t.gaps,p(e+1));s.selections=s.quietReactions&&
!Zt(s)&&i.length>0?[{...t,gaps:i}]:void 0,s.views=ns()}function et({views:s},e=p(1)){for(let t of[s.fresh,s.asking])t.summaries=
_(t.summaries,e)}function ee(s,e){let{tag:t="",withoutReplies:i=!1}=e;return s.selections?.find(r=>Dt(r,e))??{tag:t,withoutReplies:i,
gaps:[],fetchedMillis:0}}var vr=(s,e)=>k(ee(s,{}).gaps,e)??(s.threads&&k(ee(s,{withoutReplies:!0}).gaps,e));function Ee(s,e){
s.selections&&=s.selections.map(t=>({...t,gaps:e(t)}))}function yr({views:s},e){for(let t of Z(e))for(let i of[s.fresh,s.
asking])i.summaries=_(i.summaries,R(Ye(e))),i.tags.delete(t)}function vt({views:s}){for(let e of[s.fresh,s.asking])e.replies=
[],e.tags.clear()}function mi({views:s}){s.fresh=fe(),s.asking=fe()}var fi=(s,e)=>s.unsentTags?.find(t=>t.tag===e)?.read??
0;function as(s,e){s.unsentTags=s.unsentTags?.some(e)?s.unsentTags.filter(e):void 0}var pi=s=>s.threads?Math.max(s.threads.
read,s.unsentRead??0):0,Ft=(s,e)=>s.unsentFollows?.find(t=>t.root===e)?.following;function Nt(s,e){s.unsentFollows=s.unsentFollows?.
some(e)?s.unsentFollows.filter(e):void 0}var Ja=({follows:s})=>e=>!s?.some(({root:t,following:i})=>t===e.root&&i===e.following),Qa=s=>N({settings:s.unsent,follows:s.
unsentFollows,unreadFrom:s.rewound?s.read+1:void 0});function gi(s,e){for(let t of["attempted","found"]){let{settings:i,
follows:r=[],unreadFrom:n}=s[t]??{},o=r.filter(Ja(e));s[t]=N({settings:ss(i,e.settings??{}),follows:o.length>0?o:void 0,
unreadFrom:e.unreadFrom?void 0:n})}}function ds(s,e){s.unsent=ss(s.unsent,e.settings??{}),Nt(s,Ja(e)),!(!e.unreadFrom||!s.
rewound)&&(s.rewound=void 0,s.stale=!0)}function bi(s,e){s.dialog={...s.dialog,[e]:(s.dialog?.[e]??0)+1}}var vi=class{#e;constructor(e){this.#e=Array.from(e,t=>t.charCodeAt(0))}raw(e){for(let t of e)this.#e.push(t);return this}fixed(e,t){
let i=atob(e??"");for(let r=0;r<t;r++)this.#e.push(i.charCodeAt(r)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let t=BigInt(e);return this.u32(Number(BigInt.asUintN(32,t>>32n))).u32(Number(BigInt.asUintN(
32,t)))}text(e=""){let t=X(e);return this.u32(t.length).raw(t)}async hash(e){return we((await zt(new Uint8Array(this.#e))).
subarray(0,e))}},yi=s=>new vi(`tidemark timeline 1
`).raw(X(s)).hash(16),wi=s=>new vi("").raw(X(s)).hash(18);async function tt(s){if(s.revision)return s.revision.original_content_hash??
"";if(s.withheld)return s.withheld.content_hash??"";let e=Object.entries(s.attributes??{}).sort(([i],[r])=>H(i,r)),t=new vi(
`tidemark content 1
`).text(s.sender).text(s.type).u32(e.length);for(let[i,r]of e)t.text(i).text(r);return s.client_time?t.raw([1]).u64(Kt(s.
client_time)):t.raw([0]),t.raw(await zt(oo(s.payload))).hash(32)}async function Bc(s,e){let{source:t,revises:i}=e;if(!t&&
i?.compacted)return e.digest??"";let r=new vi(`tidemark ${t?"reference":i?"revision":"message"} 1
`);return r.fixed(s,16).u64(e.seq_id).u64(e.server_time?Kt(e.server_time):1n<<63n).text(e.message_id),t?r.text(t.timeline).
u64(t.seq_id).fixed(t.digest,16):i?r.text(e.sender).u64(i.seq_id).u64(i.revision).fixed(i.content_hash,32):r.fixed(await tt(
e),32).raw([0]),r.hash(16)}async function Bt(s,e){let t=await Bc(s,e).catch(()=>"");return!!t&&t===e.digest}var yt=s=>C(s.expires_at),ki=(s,e)=>s&&e?Math.min(s,e):s||e||void 0,pe=s=>!!s?.revision?.expired;async function wr(s){let{
revision:e="0",seq_id:t="0"}=s.revision??{};return{...Te(s,{}),revision:{revision:e,seq_id:t,redacted:!0,expired:!0,original_content_hash:await tt(
s)}}}var xi=s=>pe(s)&&!s.revision.time,ls=(s,{expires_at:e,thread_seq_id:t})=>({...s,...e&&{expires_at:e},...h(t)>0&&{thread_seq_id:t}});var Wc=160,Hc=1024,_o=(s,e)=>Math.floor(s[e].first/Hc),Ya=(s,e)=>Hs(s,_o(e.intervals,0))+e.list,To=s=>[Hs(s,0),Hs(s,Number.
MAX_SAFE_INTEGER)],$c=(s,e=[])=>s.length===e.length&&s.every((t,i)=>t.first===e[i].first&&t.last===e[i].last);function Xa(s,e){
s.intervals=e("stored",s.intervals),s.unsummed&&=e("unsummed",s.unsummed),s.selections&&=s.selections.map(t=>t.tag?t:{...t,
gaps:e(t.withoutReplies?"main":"gaps",t.gaps)})}var kr=class{#e=new Map;async read(e,t){let i=await ne(e,...To(t.id));this.#e.
set(t.id,new Map(i.map(r=>[Ya(t.id,r),r]))),Xa(t,(r,n)=>i.flatMap(o=>o.list===r?o.intervals:[]).concat(n)),delete t.shelved}write(e,t){
let i={...t,newest:void 0},r=new Map;Xa(i,(o,a)=>{let d=0;for(let l=1;l<a.length&&a.length>Wc;l++){if(_o(a,l)===_o(a,d))
continue;let c={list:o,intervals:a.slice(d,l)};r.set(Ya(t.id,c),c),d=l}return a.slice(d)});let n=this.#e.get(t.id);for(let o of n?.
keys()??[])r.has(o)||e.deletes.push([o,o]);if(this.#e.delete(t.id),r.size===0)return i;n||e.deletes.push(To(t.id));for(let[
o,a]of r)$c(a.intervals,n?.get(o)?.intervals)||e.puts.set(o,JSON.stringify(a));return this.#e.set(t.id,r),{...i,shelved:!0}}forget(e,t){
this.#e.delete(t)&&e.deletes.push(To(t))}};var wt={refused:!1,unfollowable:!1,unackable:!1,unsettable:!1,resubscribed:!1},cs={...wt,subscribed:!1,probed:!1,hiddenAsked:!1,
unaccounted:!1,movedBack:!1,heard:!1,withoutReactions:!1,unwatched:!1,getsCounts:!1,allowance:void 0};function Ti(s){let e=new Map(
s.map(t=>[t.id,{t,turn:t.turn}]));return(t="")=>e.has(t)&&e.get(t).turn===e.get(t).t.turn}var _i="broadcast",Ge=-1/0;function Mi(s,e){
return Object.assign(xe(s.id),s,{saved:e,wanted:[],uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,returned:!1,...cs,
expiryDue:0,copiesFrom:0,withheld:{last:0,millis:0},views:ns(),brought:0,untold:[]})}var I=s=>s.doubt!==T.NoDoubt||s.fromNow||
!!s.joinedMillis;function te(s){s.doubt||=T.Suspected}function kt(s,{first:e,last:t}){s.wanted=P(s.wanted,p(Math.max(e,$(
s)),Math.min(t,s.complete)))}function xt(s){return s.wanted.length>0&&(s.wanted=s.intervals.reduce(_,s.wanted)),s.wanted}
var xr=s=>s.intervals.length>0||!!s.newest;function Ve(s,e){e>s.complete&&(s.unreached=Math.max(s.unreached??0,e))}function Tt(s){
s.newest=void 0,s.unseen=!0,s.stale=!0}var it=(s,e=0)=>re(s)?e+re(s):void 0;function Mo(s){s.markedUnread&&(s.unsent=Ut(
s.unsent,{markedUnread:!1}))}var qe=s=>!s.unackable&&(s.read>s.readAcked||!!s.unsentRead||!!s.rewound||!!s.cleared);function Tr(s){
!s.mainOnly&&s.read>s.readAcked&&(s.unsentRead=s.read),s.mainOnly=!0}function _r(s,e,t){s.threads&&={...s.threads,latest:s.
threads.latest.map(i=>i.root===e&&t>(i.read??0)?{...i,read:t}:i)}}var Oi=s=>s.intervals.at(-1)?.last??0;function Oo(s,e){
s.quietReactions&&(s.quietRun=s.quietRun?.last===e.first-1?p(s.quietRun.first,e.last):e)}var So=({quietRun:s},e,t)=>!!s&&
e<t&&s.first<=e+1&&t<=s.last;var ed=xe(""),td=Object.keys(ed),Za=[...td,...Oa],Ro=256,Or=(s=[],e)=>s.filter(t=>t!==e),us=(s,e)=>[...Or(s,e),e].slice(
-Ro),Sr=256,Po=128,Gc=1e4,Mr=class{constructor(e,t,i){this.config=e;this.store=t;this.account=i;this.settings="settings/"+
e.user,this.inbox="inbox/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}config;store;account;stats={pulls:0,differences:0,
strangers:0};timelines=new Map;pending=new Set;changedSinceList=new Set;blocked=new Set;shelves=new kr;setBack=0;settings;inbox;deviceInbox;now=0;out;batch;touched=new Set;#e=new Map;async load(){
let e=new Map((await ne(this.store,"p","q")).map(t=>[t.timeline,t]));for(let t of await ne(this.store,"t","u")){if(td.some(
i=>typeof t[i]!=typeof ed[i]))throw gt("a timeline lacks a field");t.shelved&&await this.shelves.read(this.store,t),e.has(
t.id)&&(t.newest=e.get(t.id)),this.timelines.set(t.id,Mi(t,t))}}isFeed(e){return e===this.inbox||!this.config.withoutPushes&&
(e===_i||e===this.deviceInbox)}isConversation(e){return e.startsWith(this.config.conversations||"conv/")}mayHaveDialog(e){
return Us(e)&&!this.isFeed(e)}isSynced(e){return!!this.account.token&&!!e.dialog?.exists}get reader(){return this.account.
reader}hiddenReader(){return this.config.user+"#tidemark.hidden"}acknowledges(e){return e!==_i||!!this.config.withoutPushes}change(e=""){
let t=this.timelines.get(e);if(t)return this.touched.add(t),this.changedSinceList.add(e),t}async create(e,t){let i=Mi(xe(
e,t));return i.stale=e!==this.inbox,i.unseen=!0,t===0&&(i.digest=await yi(e)),this.timelines.set(e,i),this.touched.add(i),
this.changedSinceList.add(e),i}begin(e){this.now=e,this.out={frames:[],events:[],changed:[]},this.batch={deletes:[],puts:new Map}}save(e){
if(Za.every(i=>e[i]===e.saved?.[i]))return;let t=Za.filter(i=>e[i]!==void 0);e.saved=Object.fromEntries(t.map(i=>[i,e[i]])),
this.batch.puts.set(Ws(e.id),JSON.stringify(this.shelves.write(this.batch,e.saved)))}writtenIn(e){return[...this.#e.get(
e.id)?.values()??[]]}async commit(){for(let[e,t]of this.#e)for(let[i,r]of t)this.batch.puts.set(He(e,i),JSON.stringify(r));
return this.touched.clear(),this.#e.clear(),this.batch.puts.size+this.batch.deletes.length>0&&await this.store.commit(this.
batch),this.out}storeAccount(){this.batch.puts.set(De,JSON.stringify(this.account))}deleteKey(e){this.batch.puts.delete(
e),this.batch.deletes.push([e,e])}emit(e){this.out.events.push(e)}wakeAt(e){this.out.wake=Math.min(e,this.out.wake??e)}isDue(e){
return this.now<e&&this.wakeAt(e),this.now>=e}async read(e,t){let i=this.#e.get(e.id),r=[],n;for(let o of _e(e.intervals,
t))for(let a=o.first;a<=o.last;a++){let d=i?.get(a)??(n??=await this.#t(e.id,a,t.last)).get(a);if(!d)throw gt(`message ${a}\
 of ${e.id} is missing`);r.push(d)}return r}async#t(e,t,i){let r=await ne(this.store,He(e,t),He(e,i));return new Map(r.map(
n=>[u(n),n]))}async get(e,t){return k(e.intervals,t)&&(await this.read(e,p(t,t)))[0]}async shown(e,t){return await this.
get(e,t)??(u(e.newest)===t?e.newest:void 0)}async put(e,t){if(this.#n(e,t))return;t=await this.lapsed(ri(t)),this.noteTimer(
e,t);let i=u(t);this.#e.has(e.id)||this.#e.set(e.id,new Map);let r=this.#i(t)?Te(t,{}):t;this.#e.get(e.id).set(i,r),this.#s(
e,r),r===t&&this.#r(t),k(e.views.void,i)&&(e.views.void=_(e.views.void,R(i))),e.intervals=P(e.intervals,p(i,i))}#i(e){return ni(
e)||this.refersToConversation(e)}isTimed(e){return!!e?.expires_at&&!pe(e)&&!this.#i(e)}hasRunOut(e){return this.isTimed(
e)&&(!!e.withheld||this.hasPassed(yt(e)))}async lapsed(e){return this.hasRunOut(e)?wr(e):e}noteTimer(e,t){let[i,r]=[u(t),
yt(t)],{blanks:n=[],timers:o=[]}=e;if(r&&i<e.complete&&!k(e.intervals,i)&&!t.revises&&!this.isFeed(e.id)&&(e.unsummed=P(
e.unsummed??[],R(i))),xi(t)){e.blanks=P(n,R(i)),e.blankMillis=Math.max(e.blankMillis??0,r);return}k(n,i)&&(e.blanks=_(n,
R(i)));let a=i-(i-1)%Po;!this.isTimed(t)||o.some(d=>d.first===a&&d.dueMillis<=r)||(e.timers=[...o.filter(d=>d.first!==a),
{first:a,dueMillis:r}])}clusterMillis(e=this.now){return e-this.setBack+(this.account.offsetMillis??0)}#r(e){let t=this.
timelines.get(e.source?.timeline??"");!t||e.source?.gone||(t.copiesFrom=Math.min(t.copiesFrom,u(e)),re(t)&&this.change(t.
id))}mayPreview(e,t){return Le(t)&&!pe(t)&&!At(e,t)&&!this.isFeed(e.id)}#s(e,t){let[i,r]=[u(t),u(e.newest)];e.hiddenAt&&
i>=Math.max(r,e.hiddenAt)&&i>(e.hiddenTo??0)&&Le(t)&&(!E(t)||this.account.terms&&!e.threads)&&(e.revived=e.hiddenAt),!(i<
r||i>r&&!this.mayPreview(e,t))&&(i===r&&h(t.revision?.revision)<h(e.newest?.revision?.revision)||(r>0||i===e.complete)&&
(e.newest=t))}refersToConversation(e){return!!e.source&&this.isConversation(e.source.timeline??"")}dropSummaries(e,t){let[
i,r]=[pt(e.id,t.first),pt(e.id,t.last)];for(let n of this.batch.puts.keys())i<=n&&n<=r&&this.batch.puts.delete(n);this.batch.
deletes.push([i,r]),e.views.fresh.summaries=_(e.views.fresh.summaries,t)}drop(e,t){if(_e(e.intervals,t).length===0)return;
e.intervals=_(e.intervals,t),e.blanks&&=_(e.blanks,t),e.unsummed&&=_(e.unsummed,t),e.views.void=_(e.views.void,t),this.dropSummaries(
e,t),this.batch.deletes.push([He(e.id,t.first),He(e.id,t.last)]);let i=this.#e.get(e.id);i?.forEach((r,n)=>k(e.intervals,
n)||i.delete(n))}isWithheld(e){return!!e.withheld&&!e.expires_at&&!this.refersToConversation(e)}#n(e,t){if(!t.withheld||
this.refersToConversation(t))return!1;let i=e.withheld;if(e.wanted=_(e.wanted,p(u(t),u(t))),i.until=this.clusterMillis()+
Gc,!this.isWithheld(t))return!1;if(t.source)return!0;let r=u(t.revises??t);return r>i.last&&Object.assign(i,{last:r,millis:C(
t.server_time)}),!t.revises}async*walk(e,t){let i=1;for(let r of e.intervals)for(let n=Math.max(t,r.first);n<=r.last;n+=
i,i=Math.min(2*i,Sr))yield*await this.read(e,p(n,Math.min(r.last,n+i-1)))}storePreview(e){u(e.newest)<e.floor&&(e.newest=
void 0),e.newest!==e.saved?.newest&&(e.newest?this.batch.puts.set(Yi(e.id),JSON.stringify(e.newest)):this.deleteKey(Yi(e.
id)))}async fitsBetween(e,t,i){let r=await this.get(e,u(t)-1),n=await this.get(e,u(t)+1);return r&&(i=r.digest),(!i||await Bt(
i,t))&&(!n||Bt(t.digest??"",n))}damaged(e,t){this.stats.differences++,this.emit({kind:"damaged",timeline:e.id,to:t}),te(
e)}known(e){let t=this.change(e);return!t&&e!==_i&&this.stats.strangers++,t}isParticipation(e){return e.type==="tidemark\
.participation"&&e.timeline===this.inbox&&!e.source&&!e.sender}isMessage(e){return!e.revises&&!this.isParticipation(e)}hasPassed(e=1/0){
return e<=this.clusterMillis()}mutedBy({kind:e="append",timeline:t,type:i}){if(!(e!=="append"||t!==this.settings||!i?.startsWith(
"mute/")))return this.timelines.get(i.slice(5))}setToken(e){this.account.token!==e&&(this.account.token=e,this.storeAccount())}reachInbox(e){
this.account.inboxReached=e,this.storeAccount()}setQuit(e,t){!t&&!this.account.quit?.includes(e)||(this.account.quit=(t?
us:Or)(this.account.quit,e),this.storeAccount())}endRefusals(){let e=Object.keys(wt);for(let t of this.timelines.values())
e.some(i=>t[i])&&Object.assign(this.change(t.id),wt),t.audience?.tooMany&&(this.change(t.id).audience={...t.audience,tooMany:void 0})}};var id=s=>ke(s)||!!s.adrift&&s.reason===Y,Rr=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.blocks=i;this.outbox=
r}ledger;link;blocks;outbox;unsure=!1;#e=0;#t="";load(){let{account:e,timelines:t}=this.ledger,i=this.blocks.hasFound()||
this.outbox.operations.some(id);for(let n of t.values())n.found=Qa(n),i||=!!n.found;let r=t.get(this.ledger.inbox);!r||r.
fromNow||r.doubt===T.Restored||(this.unsure=i,this.#e=Math.max(r.complete,e.inboxReached??0),this.#t=e.history)}adopt(){
let{account:e,config:t,reader:i}=this.ledger,r=`${t.user}#${t.device}`;if(i!==r)return this.#i(),this.unsure=!1,e.reader=
r,e.former=us(e.former,i),this.ledger.storeAccount(),this.ledger.change("inbox/"+i.replace("#","/"))}ask(){if(!this.unsure||
this.link.busy.has("identify"))return;let e={reader:this.ledger.reader,timelines:[this.ledger.inbox]};this.link.ask("ide\
ntify",{list_cursors:e},({list_cursors:t,problem:i})=>{if(!t&&q(i))return this.link.pause(i);this.unsure=!1;let r=h(t?.cursors?.[0]?.
delivered_seq_id);r<=this.#e||Vs(t?.history)!==this.#t||(this.#i(),this.ledger.reachInbox(r))})}#i(){for(let e of this.outbox.
operations.filter(t=>this.outbox.found.has(t))){if(e.sender??=this.ledger.reader,e.state==="sent"){this.outbox.storeOperation(
e);continue}e.maybe=!0,this.outbox.end(e,id(e)?ft:e.reason)}this.blocks.dropFound();for(let e of this.ledger.timelines.values())
e.found&&ds(this.ledger.change(e.id),e.found)}};function Si(s,e){return Le(e)&&!e.revision?.redacted&&!e.source?.gone&&A(e.sender)!==s.config.user}function Pr(s,e){return $i(
e,s.config.user)&&!s.blocked.has(A(e.sender))}var Ri={unread:0,unreadMentions:void 0,nextMention:void 0},sd={unread:0,unreadMentions:0,
latest:[],partial:!1};function st(s,e){s.mainLine?s.mainLine=N(e):Object.assign(s,e)}function Co(s,e,t,i){u(i)<=e.read||
!Si(s,i)||At(e,i)||(t.unread++,Pr(s,i)&&(t.unreadMentions=(t.unreadMentions??0)+1,t.nextMention??=u(i)))}function Vc(s,e,{
revises:t,attributes:i}){return u(t)>e.read&&(!!e.unreadMentions||$i({attributes:i},s.config.user))}function rd(s,e,t){let i=u(
t);if(!(i<=e.counted||s.isFeed(e.id))){if(i!==e.counted+1||t.revises?.redacted||Vc(s,e,t)){e.uncounted=!0;return}e.mainLine&&=
{...e.mainLine},Co(s,e,e.mainLine??e,t),e.counted=i}}function nd(s,e,t){if(At(e,t))return zc(s,e,t);if(u(t)>e.counted)return;
let[i,r]=[e.mainLine??e,{...Ri}];Co(s,e,r,t);let n=Math.max(0,i.unread-r.unread),o=Math.max(0,(i.unreadMentions??0)-(r.unreadMentions??
0))||void 0;st(e,{unread:n,unreadMentions:o,nextMention:o&&i.nextMention})}function zc(s,e,t){let i=e.threads,r=i.latest.
find(({root:a})=>a===E(t));if(!r?.unread||u(t)<r.firstUnread||u(t)>r.last||!Si(s,t))return;let n=Math.min(r.unreadMentions,
Number(Pr(s,t))),o=a=>({...a,unread:Math.max(0,a.unread-1),unreadMentions:Math.max(0,a.unreadMentions-n)});e.threads={...o(
i),latest:i.latest.map(a=>a===r?o(r):a)},i.nextMention===u(t)&&(e.threads.nextMention=0)}async function hs(s,e,t){let i=Math.
max(e.read+1,$(e)),r=e.selections&&e.newest&&t===e.complete?Math.min(t,u(e.newest)):t;for(let a=i;a<=r;){let d=k(e.intervals,
a)??vr(e,a);if(!d)return[];a=d.last+1}let n={...Ri},o=!1;for(let a of await s.read(e,p(i,r))){let d=n.unread;Co(s,e,n,a),
o||=!!s.account.terms&&n.unread>d&&E(a)>0}return[n,o]}async function od(s,e){if(!e.uncounted||s.isFeed(e.id))return;let t=Math.
max(e.complete,e.counted),[i,r]=await hs(s,e,t);i?(e.threads?.unreadMentions&&i.nextMention!==e.mainLine?.nextMention&&(e.
threads={...e.threads,nextMention:0},e.stale=!0),st(e,i),e.stale||=!!r,e.counted=t):e.stale=!0,e.uncounted=!1}var Me=(s,e)=>!!s.config.maxBehind&&(s.isConversation(e.id)||e.id===s.inbox);function ms(s,e,t){return Me(s,e)&&!I(e)&&t-
e.complete>s.config.maxBehind}function ad(s,e){return e.priority===y.Background||e.subscribed||e.probed||s.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||Me(s,e)}var Kc=100;function dd(s,e){let t=h(e.last_seq_id);return C(e.last_server_time)<s.joinedMillis?t:Math.max(0,t-Kc)}function Cr(s){
let e=String(s??"").replace("PARTICIPANT_ROLE_","").toLowerCase();return e&&e!=="unspecified"?e:void 0}var fs=(s="")=>/^\d{1,15}$/.
test(s)?h(s):0;function ld(s,{missed_seq_id:e,recalls:t}={}){Ve(s,fs(e)),t==="none"&&Ve(s,s.complete+1)}function Ao(s,e=""){
let t={...s.attributes,[Vi]:e};s.attributes=N(t,i=>i===Vi&&!re({attributes:t}))}var cd=100,ud=(s,e=[])=>e.map(t=>({timeline:s,root:h(t.root_seq_id),unread:h(t.unread),unreadMentions:h(t.unread_mentions),
nextMention:h(t.next_mention_seq_id),firstUnread:h(t.first_unread_seq_id),last:h(t.last_seq_id),activityMillis:C(t.active_at)})),
Ar=(s,e)=>s.reduce((t,i)=>t+i[e],0);function Do(s,e){if(!e){s.threads=s.mainLine=void 0;return}Tr(s);let t=ud(s.id,e.latest),
i=h(e.count)>t.length,r=t.at(-1)?.last??0;for(let n of i&&s.threads?.latest||[])!n.read&&n.last<r&&n.firstUnread>h(e.read_seq_id)&&
t.length<cd&&!t.some(({root:a})=>a===n.root)&&t.push(n);s.uncounted||=!s.mainLine,s.mainLine??={unread:0},s.threads={read:h(
e.read_seq_id),unread:h(e.unread),unreadMentions:h(e.unread_mentions),nextMention:0,latest:t,partial:i}}function Lo(s,e,t){
Nt(s,i=>i.root!==e),s.unsentFollows=[...s.unsentFollows??[],{root:e,following:t}],gi(s,{follows:[{root:e,following:t}]})}
var Dr=class{constructor(e,t,i,r){this.ledger=e;this.index=t;this.link=i;this.outbox=r}ledger;index;link;outbox;async settleThreads(e){
let{threads:t}=e,{mainLine:i}=e;if(e.collapsedThreads=!!t||void 0,!t||!i||e.left){e.unreadReplies=e.unreadThreads=void 0;
return}let r=Math.max(pi(e),$(e)-1),n=[];for(let{read:l=0,...c}of t.latest){if(c.nextMention&&c.nextMention===i.nextMention){
let[b]=await hs(this.ledger,e,e.counted);e.mainLine=i={...i,nextMention:b?.nextMention||c.nextMention}}let m=await this.#e(
e,c,Math.max(r,l,fi(e,ce(c.root))));m?.unread&&Ft(e,c.root)!==!1&&n.push(m)}let o=l=>{let c=r<(t.latest.at(-1)?.last??0)?
t[l]-Ar(t.latest,l):0;return Math.max(0,Ar(n,l)+c)},[a,d]=[o("unread"),o("unreadMentions")];if(e.unreadReplies=a||void 0,
e.unread=i.unread+a,e.unreadMentions=(i.unreadMentions??0)+d||void 0,e.nextMention=i.nextMention,d>0){let l=Math.min(...n.
filter(m=>m.unreadMentions).map(m=>m.nextMention),e.announced),c=d===t.unreadMentions&&t.nextMention;e.nextMention=c||Math.
min(l,i.nextMention??l)}JSON.stringify(n)!==JSON.stringify(e.unreadThreads)&&(e.unreadThreads=n)}async#e(e,t,i){if(i>=t.
last)return;let r=p(Math.max(i+1,t.firstUnread),t.last);if(i<t.firstUnread&&_e(e.blanks??[],r).length===0)return t;let n={
tag:ce(t.root)},o=await this.index.readBack(e,n,r,1/0,1/0);if(o.next>=r.first)return t;let a=o.messages.filter(l=>Si(this.
ledger,l)),d=a.filter(l=>Pr(this.ledger,l));return{...t,unread:a.length,firstUnread:u(a[0]),unreadMentions:d.length,nextMention:u(
d[0])}}listThreads(e){let{turn:t}=e,i={user:this.ledger.config.user,timeline:e.id,page_size:cd};this.link.ask("count",{list_threads:i},
({list_threads:r,problem:n})=>{if(!r&&q(n))return this.link.pause(n);if(e.turn!==t||!e.threads)return;let o={...e.threads,
partial:!1};r&&(o.latest=ud(e.id,r.threads)),r&&!r.next_page_token&&(o.unread=Ar(o.latest,"unread"),o.unreadMentions=Ar(
o.latest,"unreadMentions"),e.stale||=o.unread!==e.threads.unread||o.unreadMentions!==e.threads.unreadMentions),this.ledger.
change(e.id).threads=o})}maySendFollows(e){return!e.unsettable&&!this.link.awaitsSync()&&!this.outbox.operations.some(t=>t.
timeline===e.id&&(ke(t)||t.state==="sending")&&Ft(e,E(t))===!1)}sendFollows(e){let t=e.unsentFollows.slice(0,Wi),i=r=>t.
filter(n=>n.following===r).map(n=>String(n.root));this.link.attempt(e,{follows:t}),this.link.updateDialog(e,{follow_threads:i(
!0),leave_threads:i(!1)},async r=>{if(r==="PERMISSION_DENIED"){e.unsettable=!0;return}r||bi(e,"settingsVersion");for(let{
root:n,following:o}of r?[]:t)o||_r(e,n,e.announced),await this.index.changeSummary(e,n,a=>a.following=o);Nt(e,n=>!t.some(
({root:o,following:a})=>o===n.root&&a===n.following)),vt(e)})}};var ps=class{#e=new Map;shown=new Set;#t=new Set;begin({timelines:e,changedSinceList:t}){for(let i of this.#e.size>0?t:e.
keys()){let r=e.get(i);this.#e.delete(i),r&&(this.#e.set(i,r.announced),this.#t.add(i),r.overtaken=!1)}this.shown.clear(),
t.clear()}show(e){if(!this.shown.has(e))return this.shown.add(e),this.#e.get(e)}end({changedSinceList:e},t){let i=t?this.#e.
keys():new Set([...this.#t,...e]);return this.#t.clear(),[...i].filter(r=>this.#e.has(r)&&!this.shown.has(r)).sort(H)}};var gs=400,hd=64,Pi={with_previews:!0,max_bytes:262144},md=(s,e)=>JSON.stringify(s)===JSON.stringify(e),Jc=s=>s.left&&s.
doubt===T.Restored&&!s.leftAt,Lr=class{constructor(e,t,i,r,n,o,a){this.ledger=e;this.link=t;this.outbox=i;this.restore=r;
this.resets=n;this.stream=o;this.marks=a}ledger;link;outbox;restore;resets;stream;marks;pageToken="";roll=new ps;#e=hd;reset(){
this.pageToken="",this.roll=new ps,this.#e=hd}async#t(e,t,i=0){let r=h(t.last_seq_id);if(e.left||(e.probed=!0,r<i&&te(e),
this.ledger.account.missed&&xr(e)&&!this.ledger.isFeed(e.id)&&Ve(e,r),e.joinedMillis&&this.link.hasWholeInbox()&&await this.
stream.placeJoined(e,dd(e,t)),I(e)))return;if(this.ledger.isFeed(e.id)){await this.stream.raiseFloor(e,h(t.first_seq_id)),
(ms(this.ledger,e,r)||this.link.dialogs&&this.link.live)&&(e.announced=Math.max(e.announced,r));return}e.announced=Math.
max(e.announced,r);let n=ms(this.ledger,e,r)&&!this.link.catchesUp();(e.activityMillis===0||n)&&(e.activityMillis=C(t.last_server_time)),
await this.#s(e,t),e.left||await this.#i(e,t)}async#i(e,t){let i=h(t.last_seq_id),r=h(t.read_seq_id),n=Math.max(h(t.first_seq_id),
h(t.floor_seq_id));!e.overtaken&&e.readAcked>=e.read&&r<e.read&&(e.read=e.readAcked=r),!e.overtaken&&e.role&&!e.cleared&&
n>0&&(e.floor=Math.min(e.floor,n));let o=r<e.read||!!e.rewound||!!e.cleared;if(e.stale=e.overtaken||i<e.complete||o&&!e.
unackable,e.stale||=e.unseen&&this.link.dialogs&&this.hasPreviews(),await this.marks.takeMarks(e,r,n),e.stale)return;let a=Math.
max(0,h(t.unread)-(e.threads?.unread??0)),d=Math.max(0,h(t.unread_mentions)-(e.threads?.unreadMentions??0))||void 0,l=h(
t.next_mention_seq_id),[c,m]=await hs(this.ledger,e,i);e.threads&&={...e.threads,nextMention:l};let b=c&&!(m&&c.unread>=
a);b&&(e.threads||$(e)>e.floor||e.blanks?.length)?st(e,c):(st(e,{unread:a,unreadMentions:d,nextMention:d&&l}),b&&c.unread!==
a&&!e.unackable&&te(e)),e.counted=i,e.uncounted=!1}beginList(){this.link.listed=!0,this.pageToken="",this.link.ahead.clear(),
this.roll.begin(this.ledger)}async takeListed(e){let t=e.timeline??"",i=this.roll.show(t),r=this.ledger.change(t);if(!(!r&&
i!==void 0)){if(r??=await this.ledger.create(t,h(e.last_seq_id)),r.left){if(r.overtaken)return;r.returned||=!r.leftAt,this.
resets.readmit(r),r.overtaken=!1}this.ledger.account.missed&&Object.assign(r,wt),r.listed=!0,Do(r,e.threads),vt(r),await this.#t(
r,e,i)}}takeUnlisted(e,t){if((Jc(e)||this.ledger.account.missed&&(e.left||e.role||this.ledger.isConversation(e.id)))&&Ve(
e,e.complete+1),e.left||this.ledger.isFeed(e.id)){e.listed=!1;return}if(e.stale=!0,e.role&&e.overtaken){this.link.dialogs&&
this.link.relist();return}e.listed=!1,e.role||Do(e);let i=this.ledger.account.missed||e.doubt===T.Restored,r=n=>n.timeline===
e.id&&n.state==="sent";i||=t&&e.refused&&this.outbox.operations.some(r),i||=t&&e.doubt!==T.NoDoubt,(e.role&&(t||i)||i&&this.
ledger.isConversation(e.id)&&e.announced>0)&&(e.unaccounted=!0,e.unseen=!0,e.refused=!1)}async endList(){this.link.listed&&
(await this.restore.leaveAgain(),this.link.setMissed(!1),!this.ledger.account.listed&&(this.ledger.account.listed=!0,this.
ledger.storeAccount()))}cursorsFailed(e,t){if(!e.with_previews||t?.title!=="INVALID_ARGUMENT")return this.link.pause(t);
this.#e=Math.floor(((e.timelines?.length??0)+2)/4)}askCursors(e){let t=e.slice(0,gs),i=this.link.greeted&&this.hasPreviews(),
r=i&&t[0].unseen;i&&(t=t.filter(d=>d.unseen===r)),r&&(t=t.slice(0,this.#e));let n=Qc(t),o=Ti(t),a={reader:this.ledger.config.
user,timelines:[...n.keys()],...r&&Pi};this.link.ask("count",{list_cursors:a},async({list_cursors:d,problem:l})=>{if(!d)
return this.cursorsFailed(a,l);this.resets.takeHistory(d.history),this.learnVersion(d),this.link.greeted=!0;for(let c of d.
cursors??[])o(c.timeline)&&await this.#t(this.ledger.change(c.timeline),c,n.get(c.timeline));for(let{timeline:c}of d.failed??
[])o(c)&&await this.#r(this.ledger.change(c),n.get(c))})}async#r(e,t){e.probed=!0,await this.stream.placeJoined(e,0),t>0||
e.unaccounted?te(e):e.stale=!1}async#s(e,t){if(!t.preview)return;let i=t.preview.newest?ri(t.preview.newest):void 0,r=Object.
keys(t.preview.attributes??{}).length>0?t.preview.attributes:void 0;md(e.attributes,r)||(e.attributes=r),(this.ledger.account.
terms||e.timerSeconds!==void 0)&&(e.timerSeconds=Zt(e)),e.unseen=e.overtaken||h(t.last_seq_id)<e.complete,!e.unseen&&(e.
previewed=h(t.last_seq_id),e.dialog?.exists&&i&&!this.ledger.account.terms&&(e.activityMillis=0),e.activityMillis=Math.max(
e.activityMillis,C(i?.server_time)),md(e.newest,i)||(e.newest=i),(this.link.hasState||!this.link.dialogs)&&await this.stream.
takeRole(e,t))}hasPreviews(){return this.link.modern&&this.#e>0}learnVersion(e){this.link.modern||h(e.cursors?.[0]?.first_seq_id)===
0||(this.link.modern=!0,this.link.listed=!1)}};function Qc(s){for(let e of s)e.overtaken=!1;return new Map(s.map(e=>[e.id,
e.announced]))}function fd(s,e,t){if(!s?.dialog?.exists)return!1;let{unsent:i={},rewound:r,read:n}=s,o=!1;if(e.settingsVersion>(s.dialog.
settingsVersion??0)){let{unreadFrom:a,...d}=s.attempted??{};Yc(s.dialog,e,d.settings)||ds(s,d),o=br(me(e,s.unsent),i),s.
attempted=N({unreadFrom:a}),s.read>s.readAcked&&!s.freshRead&&ds(s,{settings:{markedUnread:!1}})}return e.rewinds>(s.dialog.
rewinds??0)&&Xc(s,t),o||!!r&&s.read>n}function Yc(s,e,t={}){let i=a=>(s[a]||0)!==(e[a]||0),n=Object.keys({...s.attributes,
...e.attributes}).filter(a=>s.attributes?.[a]!==e.attributes?.[a]).map(a=>t.attributes?.[a]);return(i("muted")||i("muted\
UntilMillis")||i("notificationLevel"))&&n.push(t.muted),i("pinned")&&n.push(t.pinned),i("markedUnread")&&n.push(t.markedUnread),
e.settingsVersion===(s.settingsVersion??0)+1&&n.length>0&&n.every(a=>a===void 0)}function Xc(s,e){let{unreadFrom:t=0,...i}=s.
attempted??{};(s.rewound?t===0:s.freshRead)||((!s.rewound||s.read<t)&&(s.read=e,s.unsentRead=void 0),s.readAcked=Math.min(
e,s.read),s.rewound=void 0,s.attempted=N(i),s.uncounted=!0)}var Zc=200,eu=32768,pd=64,tu=24*36e5,Er=class{constructor(e,t,i,r,n,o,a){this.ledger=e;this.link=t;this.blocks=i;this.outbox=
r;this.resets=n;this.cursors=o;this.fallback=a}ledger;link;blocks;outbox;resets;cursors;fallback;#e={};get synced(){return!!this.#e.
synced}isCurrent(){let{greeted:e,listed:t,busy:i,dialogs:r,changed:n}=this.link;return e&&t&&!this.cursors.pageToken&&!i.
has("count")&&!(r&&n)}beginListing(){let{dialogs:e}=this.link;this.cursors.reset();let t=!!this.ledger.account.forgotten?.
length;for(let o of this.ledger.timelines.values())t||=o.listed&&!o.dialog?.exists,o.unseen||=o.stale&&e;(t||!e)&&this.link.
relist();let{token:i,inboxMillis:r=0}=this.ledger.account,n=!i||Math.abs(this.ledger.now-r)>=tu;this.#e={probes:n,inboxAsked:n,
inboxFrom:this.#t.complete},this.link.hasState=this.#t.fromNow||this.#t.doubt===T.Restored}get#t(){return this.ledger.timelines.
get(this.ledger.inbox)}greet(){if(this.link.dialogs&&!this.link.hasState)return this.#r(eu);this.link.greeted=!1,this.#e.
inboxAsked=!0,this.cursors.askCursors([this.#t])}prepare(){if(!(!this.link.dialogs||this.link.busy.has("count"))){if(!this.
link.hasState)return this.#r(Pi.max_bytes);!this.#e.probes||this.#t.probed||(this.#t.unseen=!1,this.cursors.askCursors([
this.#t]))}}holdsInbox(e){return e===this.#t&&this.link.dialogs&&Me(this.ledger,e)&&(!this.link.hasState||!!this.#e.probes&&
!e.probed)}#i(e){return e>Math.min(pd,this.ledger.config.maxBehind||pd)}mayBeFlooded(){let{inboxFrom:e=0}=this.#e;return!this.
link.dialogs||this.link.live||this.#t.probed?!1:Me(this.ledger,this.#t)&&this.#i(this.#t.complete-e)}list(){let{dialogs:e,
changed:t}=this.link,{inboxAsked:i,syncAt:r=0}=this.#e,n=this.link.listed&&!this.cursors.pageToken;if(!e)return this.#u();
n&&!t||!this.link.hasWholeInbox()||(!this.ledger.account.token&&!i?this.greet():n&&this.ledger.now<r?this.ledger.wakeAt(
r):this.#r(Pi.max_bytes))}#r(e){let t=!this.link.listed||!this.cursors.pageToken;t&&(this.cursors.beginList(),this.link.
changed=!1,this.#e.syncAt=this.ledger.now+Zc);let i={user:this.ledger.config.user,sync_token:this.cursors.pageToken||this.
ledger.account.token,with_previews:!0,max_bytes:e};this.link.ask("count",{sync_dialogs:i},({sync_dialogs:r,problem:n})=>{
if(this.link.dialogs)return r?this.#s(r,t):$e(n)||!q(n)?this.fallBack():(this.link.listed&&=!t,this.link.pause(n))})}async#s(e,t){
if(this.link.modern=!0,this.resets.takeHistory(e.history),this.link.hasState||=this.#t.doubt===T.Restored,this.link.learnTerms(
e.blocks_version!==void 0,!!this.cursors.pageToken),this.link.blocksVersion=h(e.blocks_version),e.from_start&&this.ledger.
account.token&&(this.ledger.setToken(),this.ledger.endRefusals()),!this.link.listed||this.link.greeted||!this.blocks.isOutdated())
return this.#n(e,t);this.blocks.list("count",()=>(this.link.listed&&=!this.blocks.isOutdated(),this.#n(e,t)))}async#n(e,t){
let i=!this.link.hasState||!this.#e.inboxAsked;if(!(!this.link.listed||!this.link.dialogs)){if(e.from_start&&(!t||i&&this.
link.hasState))return this.link.relist();this.#e.repeats||=e.from_start&&i,e.from_start&&!i&&(this.ledger.account.forgotten=
void 0,this.ledger.storeAccount()),this.link.greeted=!0;for(let r of e.removed??[])this.#o(r,i);for(let r of e.dialogs??
[]){let n=this.ledger.timelines.get(r.timeline),o=i&&(!n||n.left||!!n.joinedMillis&&!this.link.hasState);this.#e.repeats||=
o||i&&n.role!==Cr(r.role),o?this.link.ahead.set(r.timeline,r):await this.#d(r)}e.has_more?this.cursors.pageToken=e.sync_token??
"":this.link.listed&&await this.#a(e.sync_token)}}#o(e,t){this.link.setForgotten(e,!1);let i=this.ledger.change(e);i&&(i.
dialog=void 0),t&&(!this.link.hasState||i&&!i.left)?(this.link.ahead.set(e,void 0),this.#e.repeats=!0):i&&this.cursors.takeUnlisted(
i,!0)}async#a(e){if(!this.link.hasState){let t=0;for(let i of this.ledger.timelines.values()){t+=i.announced-i.complete;
let r=i.dialog?.exists&&!this.cursors.roll.shown.has(i.id)&&!this.link.ahead.get(i.id);!this.ledger.account.token&&r&&this.#o(
i.id,!0)}this.#e.probes||=Me(this.ledger,this.#t)&&this.#i(t),this.link.hasState=!0}if(!this.#e.repeats)return this.#l(e);
this.#e.repeats=this.link.listed=this.#t.probed=!1,this.#e.probes=this.#e.inboxAsked=!0}async review(){for(let e of[...this.
ledger.touched].sort((t,i)=>H(t.id,i.id))){if(!this.link.ahead.has(e.id)||!this.ledger.timelines.has(e.id)||e.left)continue;
let t=this.link.ahead.get(e.id);t?(e.overtaken=!0,await this.#d(t),e.joinedMillis||this.link.ahead.delete(e.id)):(e.listed=
e.uncounted=!1,e.counted=Math.max(e.counted,e.complete),st(e,{unread:0,unreadMentions:void 0,nextMention:void 0}))}}async#d(e){
let t=iu(e);this.outbox.dropLeavesBefore(e.timeline,C(e.joined_at)),this.link.awaitsSync()&&fd(this.ledger.change(e.timeline),
t,h(e.read_seq_id))&&this.ledger.emit({kind:"refused",timeline:e.timeline,reason:"OUTDATED"}),await this.cursors.takeListed(
{...e,last_server_time:e.active_at,preview:{...e.preview,role:e.role}});let i=this.ledger.change(e.timeline);this.link.setForgotten(
e.timeline??"",!i),i&&(i.dialog=t,i.channel=e.channel||void 0,i.quietReactions=e.quiet_reactions||void 0,i.reactionKeys=
e.reaction_limits?.keys?.length?e.reaction_limits.keys:void 0,i.reactionsPerUser=e.reaction_limits?.per_user||void 0,!i.
hiding&&i.doubt!==T.Restored&&(i.hiddenAt=i.dialog.hiddenBefore||void 0,h(e.last_seq_id)>=i.complete&&(i.revived=void 0)),
e.hidden&&(i.hiddenTo=h(e.last_seq_id)),!e.hidden&&this.link.hasTerms()&&i.dialog.hiddenBefore>(i.revived??0)&&(i.revived=
i.dialog.hiddenBefore),(h(e.last_seq_id)>=i.complete||i.doubt===T.Restored)&&(i.activityMillis=C(e.active_at)),I(i)?i.stale=
i.unseen=!0:this.link.v2&&!i.left&&i.complete===h(e.last_seq_id)&&(i.digest||=su(e)))}async#l(e){let{synced:t,inboxAsked:i}=this.#e;
for(let r of this.cursors.roll.end(this.ledger,!this.ledger.account.token||!t)){let n=this.ledger.timelines.get(r);if(!n)
continue;let o=r===this.ledger.settings&&n.priority>y.Background;if(this.ledger.isSynced(n)&&n.left&&!n.overtaken?this.resets.
readmit(this.ledger.change(r)):this.ledger.isSynced(n)||o&&!n.stale&&!i?n.probed=!0:(!this.ledger.account.token||!t)&&(this.
ledger.change(r).dialog=void 0,this.cursors.takeUnlisted(n,!t)),!this.link.listed)return}i&&(this.ledger.account.inboxMillis=
this.ledger.now,this.ledger.storeAccount()),this.cursors.pageToken="",this.#e.synced=!0,this.#e.inboxAsked=!1,this.link.
compared=!0,await this.cursors.endList(),this.ledger.setToken(e)}takeDialogsChanged({access:e}){this.link.resync(),this.#e.
retryAt&&=this.ledger.now,e&&(this.link.grants++,this.ledger.endRefusals())}fallBack(){this.link.learnTerms(!1),this.link.
relist(),this.cursors.pageToken="",this.link.dialogs=this.link.changed=!1,this.#e={retryAt:this.ledger.now+6e4}}#u(){let{
retryAt:e}=this.#e;if(!(!this.link.hasState&&!this.link.hasWholeInbox())){if(!this.link.listed||this.cursors.pageToken)return this.
fallback.listCursors();if(e){if(this.ledger.now<e)return this.ledger.wakeAt(e);this.#e.retryAt=this.ledger.now+6e4,this.
link.ask("count",{sync_dialogs:{user:this.ledger.config.user,max_bytes:1}},t=>{t.sync_dialogs&&(this.link.relist(),this.
link.dialogs=!0,this.link.changed=!1,this.#e={})})}}}mayList(){return this.ledger.account.restored?this.link.hasWholeInbox()&&
(this.#t.doubt===T.NoDoubt||this.#t.refused):!0}};function iu(s){return N({exists:!0,muted:s.muted,mutedUntilMillis:C(s.
muted_until),pinned:s.pinned,markedUnread:s.marked_unread,attributes:s.attributes,hiddenBefore:h(s.hidden_before_seq_id),
timed:!!s.muted_until||void 0,direct:s.direct||void 0,notificationLevel:s.notification_level&&zi.find(e=>is[e]===s.notification_level),
joinedMillis:C(s.joined_at),settingsVersion:h(s.settings_version),rewinds:h(s.rewinds)})}function su({digest:s,preview:e,
last_seq_id:t}){return s||u(e?.newest)===h(t)&&e?.newest?.digest||""}var qr=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.resets=i;this.stream=r;this.marks=n;this.cursors=o}ledger;link;resets;stream;marks;cursors;listCursors(){
this.cursors.pageToken||this.cursors.beginList();let e=this.cursors.hasPreviews()&&Pi,t={reader:this.ledger.config.user,
page_size:gs,page_token:this.cursors.pageToken,...e};this.cursors.pageToken="",this.link.ask("count",{list_cursors:t},async({
list_cursors:i,problem:r})=>{if(!i)return this.link.listed=!1,this.cursors.cursorsFailed(t,r);this.resets.takeHistory(i.
history),this.cursors.learnVersion(i);for(let n of i.cursors??[])await this.cursors.takeListed(n);this.cursors.pageToken=
i.next_page_token??"",this.cursors.pageToken||await this.#e()})}async#e(){this.link.hasState=!0;for(let t of this.cursors.
roll.end(this.ledger,!0)){let i=this.ledger.change(t);i&&this.cursors.takeUnlisted(i,!0)}let e=this.ledger.timelines.get(
this.ledger.settings);e?.priority&&this.stream.takeMutes(await this.ledger.read(e,p(1))),await this.cursors.endList()}askHidden(e){
let t={reader:this.ledger.hiddenReader(),timelines:e.map(i=>i.id)};this.link.ask("count",{list_cursors:t},({list_cursors:i,
problem:r})=>{if(!i&&q(r))return this.link.pause(r);for(let n of e)n.hiddenAsked=!0;for(let n of i?.cursors??[])this.marks.
takeHidden(n)})}};function gd(s,e){if(!e&&s.announced>=s.floor)return!1;let t=!s.newest&&s.unread===0&&(s.floor>1||s.complete===
0);return s.listed&&!s.hiddenAsked&&(s.hiddenAt??0)<s.floor&&t}var ru=500,nu=6e4,Ir=class{constructor(e,t,i){this.ledger=e;this.outbox=t;this.timers=i}ledger;outbox;timers;#e=0;isDue(e){
return this.ledger.clusterMillis(e)>=this.#e}setClockOffset(e){if(!(Math.abs(e-(this.ledger.account.offsetMillis??0))<=ru)){
this.ledger.account.offsetMillis=e,this.ledger.storeAccount(),this.#e=0;for(let t of this.ledger.timelines.values())t.expiryDue=
0}}#t(e,t){let i=it(e,C(t.server_time));return this.ledger.hasPassed(i)||(e.expiryDue=Math.min(e.expiryDue,i)),this.ledger.
hasPassed(i)}async reviewLifetimes(){let e=this.ledger.clusterMillis(),t=new Set(this.ledger.touched),i=r=>this.#e=Math.
min(this.#e,r);if(e>=this.#e){this.#e=1/0;for(let r of this.ledger.timelines.values())e>=r.expiryDue?t.add(r):i(r.expiryDue)}
for(let r of[...t].sort((n,o)=>H(n.id,o.id)))this.ledger.timelines.has(r.id)&&(await this.#r(r),await this.timers.reviewTimers(
r),i(r.expiryDue));for(let r of this.outbox.operations){let n=this.#i(r);!n||r.state==="sending"||(this.ledger.hasPassed(
n)?this.outbox.remove(r):i(n))}this.#e<1/0&&this.ledger.wakeAt(this.ledger.now+Math.min(this.#e-e,nu))}#i(e){let t=this.
ledger.timelines.get(e.timeline);return e.kind!=="edit"||!re(t)?e.expiresMillis:e.target<=(t.expired??0)?ki(e.expiresMillis,
it(t,t.expiredMillis)):e.expiresMillis??it(t,this.ledger.clusterMillis(e.sinceMillis))}async#r(e){if(e.expiryDue=1/0,this.#s(
e),e.expired&&!e.withheld.until&&!this.ledger.hasPassed(it(e,e.expiredMillis))&&(this.ledger.change(e.id),e.expired=e.expiredMillis=
void 0,e.stale=e.unseen=!0,mi(e)),!re(e))return;await this.#o(e);let t;for await(let i of this.ledger.walk(e,1)){if(!this.#t(
e,i))break;t=i}e.newest&&this.#t(e,e.newest)&&(u(e.newest)>u(t)&&(t=e.newest),e.newest=void 0,st(e,Ri)),t&&this.#n(e,u(t),
C(t.server_time))}#s(e){let t=e.withheld;t.last>0&&(u(e.newest)<=t.last&&(e.newest=void 0),this.#n(e,t.last,t.millis),t.
last=0),this.ledger.hasPassed(t.until)&&(t.until=void 0,this.ledger.change(e.id)),e.expiryDue=Math.min(e.expiryDue,t.until??
1/0)}#n(e,t,i){let r=p(1,t);this.ledger.drop(this.ledger.change(e.id),r),e.wanted=_(e.wanted,r),!(r.last<$(e))&&(this.ledger.
emit({kind:"expired",timeline:e.id,from:$(e),to:r.last}),e.expired=r.last,e.expiredMillis=i,e.uncounted=!0)}async#o(e){let t=this.
ledger.timelines.get(this.ledger.inbox);if(!(!t||this.ledger.isConversation(e.id)))for await(let i of this.ledger.walk(t,
e.copiesFrom)){if(e.copiesFrom=u(i),i.source?.timeline!==e.id||i.source.gone)continue;if(!this.#t(e,i))return;let r={...Te(
i,{}),source:{...i.source,gone:!0}};await this.ledger.put(this.ledger.change(t.id),r)}}};var ou=1e4,au=256,jr=class{constructor(e,t){this.ledger=e;this.index=t}ledger;index;async reviewTimers(e){e.blankMillis&&
!this.ledger.hasPassed(e.blankMillis)&&!e.withheld.until&&!e.left&&await this.#i(this.ledger.change(e.id));let t=e.timers?.
filter(i=>this.ledger.hasPassed(i.dueMillis))??[];t.length>0&&(this.ledger.change(e.id).timers=e.timers.filter(i=>!t.includes(
i)));for(let{first:i}of t.sort((r,n)=>r.first-n.first))for(let r of await this.ledger.read(e,p(i,i+Po-1)))this.ledger.hasRunOut(
r)?await this.blank(e,r):this.ledger.noteTimer(e,r);await this.#e(e);for(let i of e.timers??[])e.expiryDue=Math.min(e.expiryDue,
i.dueMillis)}async blank(e,t){let i=await wr(t);if(nd(this.ledger,e,t),await this.index.noteBlank(e,t),t.revision?.redacted&&
u(t)===u(e.newest)&&(e.previewAt=this.ledger.clusterMillis()+ou),!k(e.intervals,u(t))){e.newest=i,e.blankMillis=Math.max(
e.blankMillis??0,yt(t));return}e.uncounted=!0,await this.ledger.put(e,i),this.ledger.emit({kind:"revised",timeline:e.id,
old:t,new:i})}async#e(e){this.ledger.hasRunOut(e.newest)&&!k(e.intervals,u(e.newest))&&await this.blank(this.ledger.change(
e.id),e.newest);let t=this.ledger.hasPassed(e.previewAt);(e.newest?pe(e.newest)||this.ledger.hasRunOut(e.newest):t)&&!await this.#t(
this.ledger.change(e.id))&&t&&Tt(e),(t||e.newest)&&(e.previewAt=void 0),e.expiryDue=Math.min(e.expiryDue,e.previewAt??1/0),
this.ledger.isTimed(e.newest)&&(e.expiryDue=Math.min(e.expiryDue,yt(e.newest)))}async#t(e){let t=e.newest?u(e.newest)-1:
e.complete;e.newest=void 0;for(let i=0;i<au&&t>=$(e);i++){let r=vr(e,t);if(r){t=r.first-1;continue}let n=await this.ledger.
get(e,t--);if(!n||this.ledger.mayPreview(e,n))return e.newest=n,!!n}return t<$(e)}async#i(e){e.blankMillis=void 0;for(let t of e.
blanks??[])for(let i of await this.ledger.read(e,t))this.ledger.hasPassed(yt(i))?e.blankMillis=Math.max(e.blankMillis??0,
yt(i)):(this.ledger.drop(e,R(u(i))),kt(e,R(u(i))));e.stale=e.unseen=!0,e.threads&&={...e.threads,partial:!0},mi(e),e.views.
void=[],Ee(e,()=>[]),e.unsummed=e.intervals}};var Ai=s=>bt(s)===ai&&s.priority!==y.OnScreen&&(!!s.channel&&s.listed||!s.subscribed&&s.announced>s.complete),Ur=s=>[Zi,
Xi,ai].map(e=>s.filter(t=>bt(t)===e)).filter(e=>e.length>0);var Wt=s=>s.announced-s.complete,Fr=class{constructor(e,t){this.ledger=e;this.link=t}ledger;link;awaitsList(e){let t=this.
link.catchesUp()&&Me(this.ledger,e)&&this.link.awaitsSync(),i=e.channel&&!Me(this.ledger,e);return e.priority===y.Background&&
(t||!i&&!this.link.hasWholeInbox())&&xt(e).length===0}allot(e){let{maxBehind:t=0}=this.ledger.config,i=[];for(let n of e){
let o=this.link.catchesUp()&&Me(this.ledger,n)&&!I(n)&&!n.refused&&Wt(n)>0;(!o||n.allowance&&n.allowance.last<=n.complete)&&
(n.allowance=void 0),!(!o||n.allowance||this.awaitsList(n))&&(n.priority===y.Background?i.push(n):Wt(n)>t&&this.#e(n,t))}
if(i.reduce((n,o)=>n+Wt(o),0)<=t)return;let r=t;for(let n of Ur(i.sort((o,a)=>Wt(o)-Wt(a))))for(let[o,a]of n.entries()){
let d=Math.min(Wt(a),Math.floor(r/(n.length-o)));r-=d,this.#e(a,Math.min(Math.max(1,d+a.brought),t))}}#e(e,t){e.allowance=
{last:e.announced,messages:t,streamed:e.subscribed||this.link.live,newestMillis:0},!e.withoutReactions&&Wt(e)>t&&this.link.
unfollow(e)}async catchUpOf(e){let t=e.allowance;if(!t)return{last_seq_id:String(e.announced)};let i={last_seq_id:String(
t.last),skip_above:String(t.messages)};if(e.id!==this.ledger.inbox)t.newestMillis=await this.#t(e);else{if(t.streamed)return i;
if(t.newestMillis===0)for(let r of this.ledger.timelines.values())t.newestMillis=Math.max(t.newestMillis,await this.#t(r),
C(r.newest?.server_time))}return{...i,newest_stored:new Date(t.newestMillis+1).toISOString()}}async#t(e){return C((await this.
ledger.get(e,Oi(e)))?.server_time)}};var du=16,lu=6e5,bd=s=>s.activityMillis+(s.subscribed?lu:0),Nr=class{constructor(e,t){this.ledger=e;this.link=t}ledger;link;#e=[];reset(){
this.#e=[]}has(e){return this.#e.includes(e)}choose(e){this.#e=this.#e.filter(t=>this.#t(t));for(let t of e){if(!this.#t(
t)||this.has(t)||(this.#e.push(t),this.#e.length<=du))continue;let i=this.#e.sort((r,n)=>bd(n)-bd(r)).pop();i.unwatched&&
this.link.unfollow(i)}}#t(e){return!!e.channel&&e.listed&&e.priority===y.Background&&!e.refused&&!e.unfollowable&&!Ai(e)&&
this.link.catchesUp()&&this.ledger.timelines.get(e.id)===e}};var cu=256,Eo=1e3,vd=8,uu=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SYNC_PRIORITY_HIGH"],Br=class{constructor(e,t,i,r,n,o,a){
this.ledger=e;this.link=t;this.holes=i;this.resets=r;this.stream=n;this.catchUps=o;this.allowances=a}ledger;link;holes;resets;stream;catchUps;allowances;#e=0;async pull(e){
let t=e.reduce((d,l)=>Math.min(d,this.holes.pullAt(l)),1/0);if(this.ledger.now<t)return this.ledger.wakeAt(t);let i=this.#t(
e).slice(0,cu),r=[];for(let d of i)r.push(await this.#i(d));let n=i.map((d,l)=>({t:d,after:h(r[l].after_seq_id),stored:Oi(
d)}));this.ledger.stats.pulls++;let o=Ti(i),a={reader:this.ledger.config.user,limit:Eo,have:r};this.link.ask("pull",{sync:a},
async({sync:d,problem:l})=>{if(d)return this.#s(n,o,d);let c=i.find(({id:m})=>m===l?.metadata?.timeline);if(!c)return this.
link.pause(l);o(c.id)&&(l?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(this.ledger.change(c.id))||(c.
refused=this.link.failedFor(this.ledger.change(c.id),l)))})}#t(e){let t=o=>o.priority===y.OnScreen||o.wanted.length>0,i=Ur(
e.filter(o=>!t(o)));if(i.length<2)return e;let r=++this.#e,n=i.at(r%vd?0:r%vd**2?1:-1);return e.filter(o=>t(o)||bt(o)===
bt(n[0]))}async#i(e){let t=this.holes.missing(e);this.holes.forgetRevised(e),(e.allowance||e.quietReactions&&this.link.catchesUp())&&
(t=_(t,p(e.complete+1)));let i=t[0]?t[0].first-1:e.complete,r={timeline:e.id,after_seq_id:String(i),priority:uu[e.priority]};
return t[0]?{...r,only:t.map(n=>({first:String(n.first),last:String(n.last)}))}:{...r,catch_up:await this.allowances.catchUpOf(
e)}}async#r({t:e,after:t,stored:i},{messages:r=[],caught_up:n={}}){if(e.complete<t)return;n.skipped&&u(n)>e.complete&&e.
id!==this.ledger.inbox&&this.ledger.drop(e,p(i+1)),await this.catchUps.take(e,r,n);let o=e.allowance;o?.messages&&(o.messages=
n.skipped?0:Math.max(1,o.messages-r.filter(Le).length))}async#s(e,t,i){this.resets.takeHistory(i.history);let r=new Map(
i.timelines?.map(n=>[n.timeline?.timeline,n]));for(let n of e){let{t:o}=n;if(!t(o.id))continue;let a=r.get(o.id),d=this.
ledger.change(o.id).floor;if(I(o))continue;if(await this.stream.raiseFloor(o,Math.max(h(a?.timeline?.first_seq_id),h(a?.
cursor?.floor_seq_id))),u(a?.caught_up)>n.after){await this.#r(n,a);continue}let l=a?.messages??[];await this.stream.fill(
o,l,a?.previous_digest);for(let c of l)await this.stream.take(o,{message:c});l.length===0&&o.floor===d&&!(a??i).has_more&&
te(o)}}};var hu=256,yd=32,wd=8,mu=1e3,Wr=class{constructor(e,t,i){this.ledger=e;this.link=t;this.channels=i}ledger;link;channels;#e=new Set;#t=0;#i;reset(){
this.#e.clear(),this.#t=0,this.#i=void 0}opens({id:e,priority:t}){let i=t===y.OnScreen&&this.ledger.isConversation(e)&&!this.
ledger.isFeed(e);return this.link.v2&&i&&(this.#e.has(e)||this.#e.size<yd)}lacks(e){let t=e.priority===y.Background;return e.
unfollowable||e.allowance||t&&!this.channels.has(e)||Ai(e)?!1:e.subscribed?this.#e.has(e.id)!==this.opens(e)||e.unwatched!==
t||e.withoutReactions!==this.#r(e):!t||!this.link.awaitsSync()&&!I(e)&&e.announced<=e.complete}#r(e){return!!e.quietReactions&&
this.link.catchesUp()&&(e.priority!==y.OnScreen||this.opens(e))}#s(e){e.views.owedTo>e.views.toldTo&&et(e),e.views.owedTo=
0,e.withoutReactions=this.#r(e),e.unwatched=e.priority===y.Background,e.getsCounts=e.withoutReactions&&this.#e.has(e.id);
let t=e.fromNow?0:e.complete;return{timeline:e.id,after_seq_id:String(t),newest:e.fromNow,digest:t?e.digest:"",...e.withoutReactions&&
{without_reactions:!0},...e.unwatched&&{background:!0}}}subscribe(e){let t=e.slice(0,hu);for(let i of t)i.subscribed=!0,
this.#e.delete(i.id);this.link.ask("subscribe",{subscribe:{timelines:t.map(i=>this.#s(i))}},i=>{i.done||this.#d(t,i.problem)})}open(e=[],t=[]){
if(e.length===0||this.#t>=wd)return!1;for(let i of t)this.link.unfollow(i);for(let i of e)this.#t<wd&&this.opens(i)&&this.#n(
i);return!0}#n(e){e.subscribed=!0,this.#a();let t=this.link.unfollowed.splice(0,yd);for(let i of t)this.#e.delete(i);this.#e.
add(e.id),this.#t++,this.#i=void 0,this.link.ask("open",{open:{follow:this.#s(e),close:t}},({opened:i,problem:r})=>{if(this.#t--,
i&&e.getsCounts&&this.ledger.change(e.id),i)return this.#o(e.id,i);this.#e.delete(e.id),this.link.unfollowed.push(...t),
this.#d([e],r)})}#o(e,{marks:t=[],next_page_token:i,receipt_counts:r}){let n=o=>this.ledger.emit({kind:"news",frame:o});
for(let o of t)o.reader!==this.ledger.hiddenReader()&&n({receipt:{...o,timeline:e}});r&&n({receipt_counts:{...r,timeline:e}}),
i&&n({opened:{next_page_token:i}})}unsubscribe(e){if(this.#a(),this.link.unfollowed.length===0&&!e){this.#i=void 0;return}
if(this.#i??=this.ledger.now+mu,this.link.v2&&!this.ledger.isDue(this.#i))return;this.link.unfollowed.length===0&&this.link.
unfollow(e);let t=this.link.unfollowed.shift();this.#e.delete(t),this.link.ask("unsubscribe",{unsubscribe:t},()=>{})}ended(e,t){
if(e.subscribed=!1,this.#e.delete(e.id),e.channel&&this.link.resync(),!e.left){if(e.role&&!e.resubscribed&&t.title==="PE\
RMISSION_DENIED"){e.resubscribed=!0;return}e.unfollowable=this.link.failedFor(e,t),this.link.live||=e.unfollowable&&e.id===
this.ledger.inbox}}#a(){this.link.unfollowed=this.link.unfollowed.filter(e=>!this.ledger.timelines.get(e)?.subscribed)}#d(e,t){
this.link.pause(t);for(let i of e)i.subscribed=!1,this.ledger.change(i.id)}};var fu=16,pu=6e4,bs=s=>({count:h(s?.count),last:h(s?.last_seq_id),read:h(s?.read_seq_id),unread:h(s?.unread),firstUnread:h(
s?.first_unread_seq_id)}),$r=s=>({seq:s,at:0,reactions:[],replies:bs()}),Hr=class{constructor(e){this.ledger=e}ledger;storeSelection(e,t){
let i=e.selections??[],r=a=>a.tag&&this.ledger.now-a.fetchedMillis>pu,n=i.slice(0,-fu).filter(r);for(let{tag:a}of n)a!==
t.tag&&e.views.fresh.tags.delete(a);let o=i.filter(a=>!n.includes(a)&&!Dt(a,t));e.selections=[...o,{...t,fetchedMillis:this.
ledger.now}]}async noteTags(e,t){if(this.ledger.isFeed(e.id))return;let i=R(u(t));k(e.untold,i.first)||(e.views.fresh.summaries=
P(e.views.fresh.summaries,i)),e.untold=_(e.untold,p(1,i.last)),e.threads&&!$i(t,this.ledger.config.user)&&(e.views.fresh.
replies=P(e.views.fresh.replies,i)),yr(e,t),Ee(e,n=>!n.tag||Lt(n,t)?n.gaps:P(n.gaps,i)),E(t)&&!t.revision?.redacted&&await this.#e(
e,E(t),u(t));let r=F(t);r&&Oo(e,i),r&&A(t.sender)===this.ledger.config.user&&await this.#i(e,u(t),r),ni(t)&&await this.#t(
e,t)}async#e(e,t,i){let r=await this.ledger.get(e,t);r&&!r.expires_at||(e.views.replied=P(e.views.replied,R(t)),Ee(e,n=>n.
tag?n.gaps:_(n.gaps,R(t))),await this.changeSummary(e,t,({at:n,replies:o})=>{i<=n||((o.count===0||pe(r))&&(e.views.reacted=
i),o.count++,o.last=i)}))}noteCrossed(e,t){if(this.ledger.isFeed(e.id))return;e.subscribed&&e.getsCounts?e.views.owedTo=
t.last:et(e),Oo(e,t);let{fresh:i}=e.views;i.summaries=P(i.summaries,t),i.replies=P(i.replies,t),this.storeSelection(e,ee(
e,{})),Ee(e,r=>r.withoutReplies?r.gaps:P(r.gaps,t))}takeReactions(e,t,i){return this.changeSummary(e,u(t),r=>{i<=r.at||(r.
reactions=(t.reactions??[]).map(({key:n="",count:o})=>({key:n,count:h(o),own:r.reactions.some(a=>a.own&&a.key===n)})),r.
toldAt=i)})}noteBlank(e,t){return this.changeSummary(e,E(t),({replies:i})=>{i.count===0||u(t)>i.last||t.revision?.redacted||
(i.count--,i.unread>0&&u(t)>=i.firstUnread&&A(t.sender)!==this.ledger.config.user&&i.unread--)})}async#t(e,{revises:t,...i}){
let r=R(u(t));e.views.unrevised=_(e.views.unrevised,r);let n=a=>Dt(a,{})||!Lt(a,i)||t.expired;Ee(e,a=>n(a)?a.gaps:_(a.gaps,
r));let o=await this.ledger.get(e,r.first);(!o||xi(o)||h(o.revision?.revision)+1!==h(t.revision))&&mi(e),yr(e,o),yr(e,i)}readSummaries(e,{
first:t,last:i}){return ne(this.ledger.store,pt(e.id,t),pt(e.id,i))}async changeSummary(e,t,i){if(!k(e.intervals,t))return;
let r=pt(e.id,t),n=this.ledger.batch.puts.get(r),o=this.ledger.batch.deletes.some(([d,l])=>d<=r&&r<=l),a=$r(t);n?a=JSON.
parse(n):o||(a=(await this.readSummaries(e,R(t)))[0]??a),await i(a),e.views.void=_(e.views.void,R(t)),this.ledger.batch.
puts.set(r,JSON.stringify(a))}#i(e,t,i){return e.views.reacted=t,this.changeSummary(e,i.target,r=>t>Math.max(r.at,r.toldAt??
0)&&qo(r,i))}async takeSummaries(e,t,i,r){let{fresh:n,asking:o,wished:a,reacted:d}=e.views;if(!(r<d)){for(let l of t)this.
ledger.deleteKey(pt(e.id,l)),a.summaries=_(a.summaries,R(l)),k(o.summaries,l)&&k(e.intervals,l)&&(n.summaries=P(n.summaries,
R(l)),e.unsummed&&=_(e.unsummed,R(l))),k(o.replies,l)&&(n.replies=P(n.replies,R(l)));for(let l of i){let c=(l.reactions??
[]).map(v=>({key:v.key,count:h(v.count),own:!!v.own})),m=bs(l.replies),{following:b}=l;await this.changeSummary(e,u(l),v=>Object.
assign(v,{at:r,reactions:c,replies:m,following:b}))}}}readBack(e,t,i,r,n){return this.#r(e,t,i,r,n,-1)}readForward(e,t,i,r,n){
return this.#r(e,t,i,r,n,1)}async#r(e,t,i,r,n,o){let a=o>0,d=a?i.first:i.last,l={messages:[],next:d,lacks:r,passed:0,uncounted:0,
void:[],reactions:[]},{gaps:c}=ee(e,t),m=ee(e,{}).gaps,b=new Map,v=new Set,M=0;for(let j=1;i.first<=l.next&&l.next<=i.last;j++){
let{next:D}=l,be=k(c,D)??k(m,D)??k(e.views.void,D);if(be){l.next=a?be.last+1:be.first-1,j=0;continue}if(l.lacks===0&&!a||
!k(e.intervals,D))break;if(!b.has(D)){let ve=t.tag?j:Math.max(1,l.lacks,l.passed,M),Re=a?p(D,gu(e.intervals,D,ve)):p(Fa(
e.intervals,D,ve),D),Fe=await this.ledger.read(e,Re);for(let le of Fe)b.set(u(le),le);let Ke=Fe.some(pe)?await this.readSummaries(
e,Re):[];for(let le of Ke)le.replies.count>0&&v.add(le.seq)}let K=b.get(D);if(K.revises?.expired||pe(K)&&!v.has(D)){l.void=
P(l.void,R(D)),l.next+=o,M++;continue}let Q=Lt(t,K),de=Q&&this.ledger.isMessage(K),Se=Q&&(Le(K)||t.tag);if(!Q&&l.passed>=
n||l.lacks===0&&(de||Se))break;de&&l.messages.push(K),!Q&&F(K)&&(l.reactions=P(l.reactions,R(D))),l.next+=o,Se?l.lacks--:
(l.passed++,Q&&l.uncounted++)}return a||l.messages.reverse(),l}async shownCount(e,t,i){if(!i||i.last<$(e))return bs();let r={
...i,read:Math.max(i.read,fi(e,t),Ce(t)&&pi(e))},n=Math.max(r.read+1,$(e));if(i.unread===0||i.firstUnread>=n)return r;let o=await this.
readBack(e,{tag:t},p(n,i.last),1/0,1/0),a=o.messages.filter(d=>Si(this.ledger,d));return o.next>=n?r:{...r,unread:a.length,
firstUnread:u(a[0])}}};function gu(s,e,t){for(let i of _e(s,p(e))){if(i.last+1-i.first>=t)return i.first+t-1;t-=i.last+1-
i.first}}function qo(s,{key:e,removed:t}){s.reactions.some(i=>i.key===e)||s.reactions.push({key:e,count:0,own:!1}),s.reactions=
s.reactions.map(i=>i.key===e?{key:e,count:i.count-Number(i.own)+ +!t,own:!t}:i).filter(i=>i.count>0)}var ze={awaited:150,crowded:2e3,idle:5e3},kd=1e3;function xd(s){let e=2166136261;for(let t=0;t<s.length;t++)e=Math.imul(
e^s.charCodeAt(t),16777619);return(e>>>0)%(2*kd)-kd}var Di=class{reportAt=1/0;unreported=0};var Gr=class s{constructor(e){this.ledger=e}ledger;up=!1;v2=!1;answered=!1;progress=new Di;fencedBy="";lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;hasState=!1;ahead=new Map;listed=!1;dialogs=!1;changed=!1;compared=!1;attempting=[];modern=!1;hashes=!1;unfollowed=[];pausedUntil=Ge;outboxPausedUntil=Ge;grants=0;knowsTags=!1;tagsAt=Ge;knowsWithheld=!1;acceptsWithheld=!1;knowsTerms=!1;toldOfTerms=!1;blocksVersion;#e=0;connect(e,t){
Object.assign(this,new s(this.ledger)),this.up=!0,this.v2=t,this.reportWithin(ze.awaited),this.knowsWithheld=!!e.knows_withheld,
this.dialogs=!!e.knows_dialogs,this.knowsTerms=!!e.knows_terms,this.knowsTerms||this.learnTerms(!1),this.#i(!!e.knows_tags)}hasTerms(){
return this.up&&!!this.ledger.account.terms}catchesUp(){return this.v2&&this.hasTerms()}awaitsTerms(){return this.dialogs&&
!this.toldOfTerms&&!this.ledger.account.terms}learnTerms(e,t=!1){let{account:i}=this.ledger,r=e&&this.knowsTerms;if(this.
toldOfTerms=!0,!!i.terms!==r&&(i.terms=r,this.ledger.storeAccount(),!!r)){(i.token||t)&&this.relist();for(let n of this.
ledger.timelines.values())n.intervals.length===0||n.timerSeconds!==void 0||this.ledger.isFeed(n.id)||(this.ledger.change(
n.id).termless=n.complete,n.unsummed=n.intervals,n.views.void=[])}}awaitsSync(){return this.hasTerms()&&this.dialogs&&!this.
compared}doubtOutcome(e){!Et(e)||!this.hasTerms()||(this.compared=!1,this.resync())}attempt(e,t){this.hasTerms()&&(e.attempted=
t,this.attempting.push(e.id),this.ledger.save(e))}#t(e){this.doubtOutcome(e);for(let t of this.attempting.splice(0)){let i=this.
ledger.change(t);i&&!Et(e)&&(i.attempted=void 0)}}async takeAnswer(e){let t=this.waiting.get(h(e.id));this.waiting.delete(
h(e.id)),this.answered||=!!t,await t?.(e)}hasWholeInbox(){let e=this.ledger.timelines.get(this.ledger.inbox);return this.
live&&(e.announced<=e.complete||e.refused)}ask(e,t,i){let{grants:r}=this;this.busy.add(e),this.waiting.set(++this.lastId,
async o=>{this.busy.delete(e),e==="ack read"&&this.#t(o.problem),await i(o),this.grants!==r&&this.ledger.endRefusals()});
let n=this.acceptsWithheld&&(t.sync??t.read)&&{accept_withheld:!0};return this.ledger.out.frames.push({id:String(this.lastId),
...t,...n}),String(this.lastId)}updateDialog(e,t,i){let{turn:r,id:n}=e,o={user:this.ledger.config.user,partial_success:!0,
updates:[{timeline:n,...t}]};this.ask("ack read",{update_dialogs:o},async({update_dialogs:a,problem:d})=>{let l=d?.title??
a?.failed?.[0]?.error?.reason;$e(d)?this.tagsAt=this.ledger.now+6e4:!a&&q(d)?this.pauseOutbox(d):e.turn===r&&(this.ledger.
change(n),l?this.ledger.emit({kind:"refused",timeline:n,reason:l}):e.threads&&!e.left&&this.resync(),await i(l))})}fence(){
let{account:e,out:{frames:[t]}}=this.ledger;if(!this.v2||!t||this.fencedBy===e.history)return;this.fencedBy=e.history;let i=zs(
e);i&&(t.history=i)}reportWithin(e){this.progress.reportAt=Math.min(this.progress.reportAt,this.ledger.now+e)}reportAround(e){
this.reportWithin(e+this.#e)}spread(){this.#e=xd(this.ledger.reader)}wasHeldBack(e){return this.v2&&(e?.title===oi||e?.title===
"HISTORY_CHANGED")}recover(e){this.greeted&&=e?.title!=="HISTORY_CHANGED",this.pause(e)}pause(e){if(!(e?.title===oi&&e.retry_after_millis===
void 0)){if(e?.title==="WITHHELD"&&this.knowsWithheld&&!this.acceptsWithheld){this.acceptsWithheld=!0;return}this.pausedUntil=
Math.max(this.pausedUntil,this.ledger.now+(e?.retry_after_millis||1e3))}}pauseOutbox(e){if(e?.title!=="RATE_LIMITED"&&e?.
title!=="CHECK_UNAVAILABLE")return this.pause(e);let t=this.ledger.now+(e.retry_after_millis||1e3);this.outboxPausedUntil=
Math.max(this.outboxPausedUntil,t)}failedFor(e,t){if(t?.title==="DIVERGED")te(e);else if(t?.title==="HISTORY_CHANGED"||q(
t))this.recover(t);else return this.ledger.emit({kind:"refused",timeline:e.id,reason:t?.title??""}),!0;return!1}relist(){
this.ledger.setToken(),this.listed=!1}resync(){this.changed=!0}setMissed(e){e&&this.relist(),!!this.ledger.account.missed!==
e&&(this.ledger.account.missed=e,this.ledger.storeAccount())}setForgotten(e,t){let i=this.ledger.account.forgotten??[];t!==
i.includes(e)&&(t?i.length<Ro?this.ledger.account.forgotten=[...i,e]:this.relist():this.ledger.account.forgotten=i.filter(
r=>r!==e),this.ledger.storeAccount())}doubtCursors(){this.listed&&=this.dialogs}unfollow(e){e.subscribed&&this.up&&this.
unfollowed.push(e.id),e.subscribed=!1}hasTags(){return this.up&&this.knowsTags&&this.ledger.now>=this.tagsAt}#i(e){this.
knowsTags=e,!!this.ledger.account.mentions!==e&&(this.ledger.account.mentions=e,this.ledger.storeAccount(),e&&this.relist())}};var bu=200,zr=256,Vr=class{constructor(e,t,i){this.ledger=e;this.link=t;this.stream=i}ledger;link;stream;#e;reset(){this.#e=
void 0}#t(e,t){let i=this.ledger.timelines.get(e);return i?.unread===0&&!i.markedUnread&&So(i,i.read,Math.min(t,i.complete))?
void 0:this.ledger.change(e)}markRead(e,t){let i=this.#t(e,t);if(!i)return;let r=Math.min(t,i.complete);i.mainOnly&&r>Math.
max(i.threads?.read??i.readAcked,i.unsentRead??0)&&(i.unreadReplies&&this.link.reportWithin(ze.awaited),i.unsentRead=r,i.
freshRead=!0),this.#i(i,t)}markMainRead(e,t){let i=this.#t(e,t);i&&(Tr(i),this.#i(i,t))}holdsRead(e){return!!e.mainOnly&&
this.link.awaitsTerms()||qe(e)&&this.link.awaitsSync()}readMarks(e){e.freshRead=!1;let t=e.read>e.readAcked?e.read:0,i=Math.
max(e.unsentRead??0,e.mainOnly&&this.link.hasTerms()?0:t);return{...i>0&&{read_seq_id:String(i)},...t>i&&{main_read_seq_id:String(
t)}}}#i(e,t){Math.min(t,e.complete)<=e.read||((e.unread>0||e.stale)&&this.link.reportWithin(ze.awaited),e.read=Math.min(
t,e.complete),e.freshRead=!0,e.uncounted=!0,Mo(e))}owesStored(e){return So(e,e.delivered,e.complete)?!1:!I(e)&&!e.unackable&&
e.complete>e.delivered&&this.ledger.acknowledges(e.id)}async clear(e,t){let i=Math.max(e.complete,u(e.newest),e.unreadThreads?.[0]?.
last??0)+1;(i>e.floor||e.dropped)&&(e.cleared=i,e.clearedTo=i,Mo(e),await this.stream.raiseFloor(e,i)),t&&(e.hiddenAt=e.
floor,e.hiding=!0,e.revived=void 0)}clearsByUpdate(e){return!!(e.cleared??e.hiding)&&(!!e.left||!!e.role&&!e.rewound&&this.
link.hasTerms())}sendClear(e){let t=e.cleared??0,i=e.hiding?e.hiddenAt??0:0;this.link.updateDialog(e,{floor_seq_id:String(
t),hide_before_seq_id:String(i)},r=>{!e.left&&!r&&(this.#s(e.id),e.hiding&&e.announced>=e.hiddenAt&&this.link.resync()),
!e.left&&r&&r!=="PERMISSION_DENIED"&&te(e),e.unackable=e.left?r==="PERMISSION_DENIED"&&!e.leftAt:!!r,!e.unackable&&(t>=(e.
cleared??0)&&(e.cleared=void 0),i>=(e.hiddenAt??0)&&(e.hiding=void 0))})}takeHidden({timeline:e="",floor_seq_id:t}){let i=this.
ledger.timelines.get(e);i&&h(t)>(i.hiddenAt??0)&&(this.ledger.change(e).hiddenAt=h(t))}async takeReceipt(e){let t=e.receipt;
if(t.reader===this.ledger.hiddenReader())return this.takeHidden(t);if(t.reader===this.ledger.config.user){let i=this.ledger.
change(t.timeline),r=h(t.read_seq_id);i&&(r<i.readAcked||i.movedBack&&r>i.read)&&(i.stale=!0,i.overtaken=!0),i?await this.
takeMarks(i,r,h(t.floor_seq_id)):this.link.doubtCursors()}this.ledger.emit({kind:"news",frame:e})}async takeMarks(e,t,i){
e.rewound||(e.readAcked=Math.max(e.readAcked,t),t>e.read&&(e.read=t,e.uncounted=!0,e.overtaken=!0)),await this.stream.raiseFloor(
e,i)}ack(e,t){let{user:i}=this.ledger.config,r={"ack stored":this.ledger.reader,"ack read":i,hide:this.ledger.hiddenReader()}[e],
n=e==="ack read"&&!!t[0].rewound,o=t.filter(c=>e!=="ack read"||!!c.rewound===n).slice(0,zr),a=o.map(c=>({t:c,turn:c.turn,
item:this.#r(c,e),rewind:n}));for(let c of n?o:[])this.link.attempt(c,{unreadFrom:c.read+1});let d=a.map(({item:c})=>c),
l={reader:r,partial_success:!0,items:d,...n&&{rewind:n}};this.link.ask(e==="hide"?"ack read":e,{ack:l},c=>{if(!c.ack&&(e!==
"hide"||q(c.problem)))return this.link.pause(c.problem);for(let m of a)this.answered(e,m,c.ack?.failed)})}#r(e,t){return t===
"ack stored"?{timeline:e.id,delivered_seq_id:String(e.complete)}:t==="hide"?{timeline:e.id,floor_seq_id:String(e.hiddenAt)}:
e.rewound?{timeline:e.id,read_seq_id:String(e.read)}:{timeline:e.id,...this.readMarks(e),...e.cleared&&{floor_seq_id:String(
e.cleared)}}}answered(e,{t,turn:i,item:r,rewind:n=!1},o){let a=o?.find(({timeline:d})=>d===t.id);if(e!=="ack stored"&&this.
link.dialogs&&!a&&this.#s(t.id),t.turn===i){if(this.ledger.change(t.id),a)t.unackable||=a.error?.reason!=="TIMELINE_NOT_\
FOUND",a.error?.reason!=="PERMISSION_DENIED"&&te(t);else if(!t.unackable){vu(t,e,r,n),n&&this.link.hasTerms()&&bi(t,"rew\
inds");let d=t.threads?.unread&&(r.read_seq_id??r.floor_seq_id);e==="ack read"&&t.threads&&(n||d)&&this.link.resync()}}}#s(e){
let t=this.ledger.change(e);!t||!this.ledger.mayHaveDialog(e)||(t.uncounted=!0,(!t.dialog?.exists||t.dialog.markedUnread&&
t.unsent?.markedUnread===void 0)&&this.link.resync())}isAckDue(){return this.#e??=this.ledger.now+bu,this.ledger.isDue(this.#e)?
(this.#e=void 0,!0):!1}};function Td(s,e){e>s.read||(s.read=e-1,s.readAcked=Math.min(s.readAcked,s.read),s.unsentRead&&=
Math.min(s.unsentRead,s.read)||void 0,s.rewound=!0,gi(s,{unreadFrom:e}),s.uncounted=!0)}function vu(s,e,t,i){let r=h(t.read_seq_id),
n=h(t.floor_seq_id);e==="ack stored"?s.delivered=Math.max(s.delivered,Math.min(h(t.delivered_seq_id),s.complete)):e==="h\
ide"?n>=(s.hiddenAt??0)&&(s.hiding=void 0):(s.readAcked=Math.max(s.readAcked,Math.min(Math.max(r,h(t.main_read_seq_id)),
s.read)),!i&&r>=(s.unsentRead??0)&&(s.unsentRead=void 0),!i&&s.threads&&r>s.threads.read&&(s.threads={...s.threads,read:r}),
i&&r<=s.read&&(s.rewound=void 0,s.movedBack=!0,s.readAcked=r),n>=(s.cleared??0)&&(s.cleared=void 0))}var yu=64,_d=32,wu=1e4,Kr=class{constructor(e,t,i){this.ledger=e;this.link=t;this.marks=i}ledger;link;marks;#e=0;#t=[];#i=!1;reset(){
this.#e=0,this.#t=[],this.#i=!1}carriesRead(e){return this.marks.holdsRead(e)?!1:this.link.v2&&e.doubt===T.NoDoubt&&qe(e)&&
!e.rewound&&!e.cleared}flush(e){this.link.reportWithin(0),this.#i||=e}awaitsConfirmation(){return this.link.up&&this.#t.
length>0&&(this.#i||this.link.busy.has("confirm"))}report(e=[]){let{now:t,out:{frames:i}}=this.ledger,r=e.flatMap(m=>this.#n(
m)??[]),n=t>=(this.#t[0]?.askAt??1/0),o=this.#i||n||e.some(m=>this.#s(m));this.link.reportAround(ze.idle);let a=r.length>
0&&this.#r(o||i.length>0),d=a?this.#o(r.slice(0,zr)):{};(a||r.length===0)&&(this.link.progress=new Di);let l=a&&r.length>
zr;l&&this.link.reportWithin(0);let c=this.#a(o||l);if(c&&i.length===0)return this.#d(d);a&&i.unshift(d),c&&this.#d({})}#r(e){
let{unreported:t,reportAt:i}=this.link.progress;return this.#t.length>=_d?!1:e||t>=yu||this.ledger.isDue(i)}#s(e){let i=this.
link.dialogs&&this.ledger.mayHaveDialog(e.id)&&(!e.dialog?.exists||!!e.dialog.markedUnread);return this.carriesRead(e)&&
(e.stale||!!e.unsent||i||!!(e.unsentRead&&e.threads?.unread))}#n(e){let t=this.#t.flatMap(o=>o.marks.get(e)??[]).filter(
o=>o.turn===e.turn),i=(o,a)=>t.every(d=>h(d.item[o])<a),r={};this.marks.owesStored(e)&&i("delivered_seq_id",e.complete)&&
(r.delivered_seq_id=String(e.complete));let n=this.carriesRead(e)?this.marks.readMarks(e):{};for(let o of["read_seq_id",
"main_read_seq_id"])n[o]&&i(o,h(n[o]))&&(r[o]=n[o]);return Object.keys(r).length>0?{t:e,turn:e.turn,item:r}:void 0}#o(e){
let t=++this.#e,i=this.ledger.now+wu;this.#t.push({number:t,askAt:i,marks:new Map(e.map(n=>[n.t,n]))});let r=e.map(({t:n,
item:{delivered_seq_id:o,...a}})=>({timeline:n.id,stored_seq_id:o,...a}));return{report:{number:String(t),marks:r}}}#a(e){
if(this.link.busy.has("confirm"))return!1;this.#i=!1;let[t]=this.#t;return!!t&&(e||this.#t.length>=_d||this.ledger.isDue(
t.askAt))}#d(e){this.link.ask("confirm",e,t=>{t.done||this.link.pause(t.problem)})}takeFailure(e){let t=this.#t.find(i=>i.
number===h(e.number));t&&(t.failed=e,e.problem&&(this.#t=this.#t.filter(i=>i!==t),this.link.reportWithin(0),this.link.doubtOutcome(
e.problem),this.link.recover(e.problem)))}takeConfirmation(e){for(;this.#t[0]&&this.#t[0].number<=e;){let{marks:t,failed:i}=this.#t.
shift();for(let r of t.values())r.item.delivered_seq_id&&this.marks.answered("ack stored",r,i?.stored),(r.item.read_seq_id??
r.item.main_read_seq_id)&&this.marks.answered("ack read",r,i?.read)}}};var Jr=class{constructor(e,t,i){this.ledger=e;this.index=t;this.link=i}ledger;index;link;markTagRead(e,t,i){let r=this.ledger.
timelines.get(e);if(!r||r.left||!this.ledger.mayHaveDialog(e))return;let n=Math.min(i,r.complete),o=Math.max(r.views.sentMarks.
get(t)??0,ee(r,{tag:t}).count?.read??0);n<=Math.max(fi(r,t),o)||(as(r,a=>a.tag!==t),this.ledger.change(e).unsentTags=[...r.
unsentTags??[],{tag:t,read:n}])}sendTagMarks(e){let t=e.unsentTags.slice(0,Wi),i=t.map(({tag:r,read:n})=>({tag:r,read_seq_id:String(
n)}));this.link.updateDialog(e,{read_tags:i},r=>this.#e(e,t,r))}async#e(e,t,i){if(i==="PERMISSION_DENIED"){e.unsettable=
!0;return}for(let{tag:r,read:n}of t){e.views.sentMarks.set(r,n),i||_r(e,Ce(r),n),await this.index.changeSummary(e,Ce(r),
async a=>{a.replies=await this.index.shownCount(e,r,a.replies)});let o=ee(e,{tag:r});o.count?.count&&this.index.storeSelection(
e,{...o,count:await this.index.shownCount(e,r,o.count)})}as(e,r=>!t.includes(r)),vt(e)}};var vs=s=>s.target||Ye(s);async function ys(s,e,t){if(!vs(t)||t.targetId||t.reason===Y)return;let i=await s.shown(e,vs(t));
i&&(t.targetId=i.message_id)}function Md(s,e){if(s.target===0){s.attributes=Qt(s.attributes,u(e));return}s.target=u(e),s.
expectedRevision&&=0,E(e)&&s.kind==="edit"&&(s.attributes=Qt(s.attributes,E(e)))}var Io=s=>!!(s.expiresAt||s.timerSeconds);function Od(s,e){Gi(e)&&s.dialog?.exists&&(e.timerSeconds??=s.timerSeconds||void 0)}
function Sd(s,e){return s.expiresAt?{expires_at:s.expiresAt}:s.timerSeconds||e?{timer_seconds:s.timerSeconds}:{}}function Li(s,e){
e&&(s.expiresAt=e,s.expiresMillis=ki(s.expiresMillis,C(e)))}function Rd({append:s,echo:e},t){let i=s?.server_time;return!i||
t.expiresAt||!t.timerSeconds?e?.expires_at:new Date(C(i)+1e3*t.timerSeconds).toISOString().slice(0,19)+i.slice(19)}function Pd(s,e,t){
!Gi(e)||t.expires_at||(u(t)>(s.termless??0)&&s.timerSeconds!==void 0?e.timerSeconds=0:e.timerSeconds=Zt(s)||void 0)}var Cd=(s,e)=>s.expectedRevision!==void 0&&s.timeline===e.timeline&&s.target===e.target,Qr=class{constructor(e){this.ledger=
e}ledger;operations=[];found=new Set;#e=!1;async load(){this.operations=await ne(this.ledger.store,"o","p");for(let e of this.
operations){if(!this.ledger.timelines.has(e.timeline))throw gt("an operation lacks its timeline");this.found.add(e),e.state===
"sending"&&Object.assign(e,{state:"unknown",maybe:!0})}}takeMuteChange(){let e=this.#e;return this.#e=!1,e}operation(e,t){
return this.operations.find(i=>i.timeline===e&&i.id===t)}nextOrder(){return(this.operations.at(-1)?.order??0)+1}enqueue(e){
let{kind:t,id:i,timeline:r,target:n=0,type:o="",payload:a="",attributes:d,clientTime:l=""}=e,{expectedRevision:c,timerSeconds:m,
expiresAt:b,expiresMillis:v,targetId:M}=e,j={kind:t,id:i,timeline:r,target:n,type:o,payload:a,attributes:{...d},clientTime:l,
order:this.nextOrder(),state:"queued",seqId:0,reason:"",attempts:0,sinceMillis:this.ledger.now,maybe:!1,...N({expectedRevision:c,
timerSeconds:m,expiresAt:b,expiresMillis:v,targetId:M})};return t==="leave"&&(j.joinedMillis=this.ledger.timelines.get(r).
dialog?.joinedMillis??0),this.operations.push(j),this.setState(j,"queued"),j}storeOperation(e){this.ledger.batch.puts.set(
fo(e.order),JSON.stringify(e))}setState(e,t){if(e.state=t,t==="sent"&&this.#s(e),t==="sent"&&Xe(e)){let i=it(this.ledger.
timelines.get(e.timeline),this.ledger.clusterMillis());e.expiresMillis=ki(i,C(e.expiresAt)),e.expiresMillis||delete e.expiresMillis}
this.#n(e),this.storeOperation(e),this.ledger.emit({kind:"outbox",timeline:e.timeline,operation:{...e}})}requeue(e){return this.
setState(e,e.maybe?"unknown":"queued")}end(e,t){e.reason=t,this.setState(e,e.maybe?"unknown":"rejected")}remove(e){this.
operations=this.operations.filter(t=>t!==e),this.found.delete(e),e.state!=="sent"&&this.#n(e),this.ledger.deleteKey(fo(e.
order)),this.ledger.emit({kind:"removed",timeline:e.timeline,operation:{...e}})}async echo(e,t){let i=this.operation(e.id,
t.message_id);i&&i.state!=="sent"&&(i.maybe||i.state==="sending")&&t.sender===(i.sender??this.ledger.reader)&&await ku(i,
t)&&(i.seqId=u(t),i.reason="",delete i.detail,Xe(i)&&jo(e),this.setState(i,"sent")),this.forgetSent(e),this.anchor(e,t)}anchor(e,t){
this.#t(e,t);for(let i of this.operations)!i.adrift||i.timeline!==e.id||i.targetId!==t.message_id||(delete i.adrift,Md(i,
t),i.reason===Y?this.revive(i):this.setState(i,i.state))}#t(e,t){let i=this.operation(e.id,t.message_id);i?.reason!==ft||
i.sender!==t.sender||(i.seqId=u(t),this.finish(i))}finish(e){e.reason="",delete e.detail,this.setState(e,"sent"),this.remove(
e)}endLeaves(e,t){for(let i of this.operations)i.kind!=="leave"||i.timeline!==e||(i.joinedMillis??0)>t||(i.reason||this.
ledger.setQuit(e,!0),this.finish(i))}dropLeavesBefore(e,t){for(let i of this.operations)i.timeline===e&&i.joinedMillis&&
i.joinedMillis<t&&this.finish(i)}forgetSent(e){for(let t of this.operations)t.timeline===e.id&&t.state==="sent"&&t.seqId<=
e.complete&&this.remove(t)}resendSent(){for(let e of this.operations)e.state==="sent"&&(e.seqId=0,e.maybe=!0,this.requeue(
e))}disconnect(){for(let e of this.operations)e.state==="sending"&&(e.maybe=!0,this.requeue(e))}expire(){let{maxAttempts:e=0,
maxAgeMillis:t=0}=this.ledger.config;for(let i of this.operations.filter(ke)){let r=i.sinceMillis+t;e>0&&i.attempts>=e||
t>0&&this.ledger.now>=r?this.end(i,"GAVE_UP"):t>0&&this.ledger.wakeAt(r)}}async retry(e,t){let i=this.operation(e,t);!i?.
reason||i.reason===Y||(i.reason===Is&&(i.expectedRevision=await this.#r(i)),delete i.restored,this.found.delete(i),this.
revive(i))}revive(e){delete e.detail,this.requeue(Object.assign(e,{reason:"",attempts:0,sinceMillis:this.ledger.now}))}async prepare(e,t){
let{kind:i,id:r,timeline:n,target:o,type:a,payload:d,attributes:l,clientTime:c,expectedRevision:m}=t,b={kind:i,id:r,timeline:n,
target:o,type:a,payload:d,attributes:l,clientTime:c,expectedRevision:m};return b.timerSeconds=t.timerSeconds??void 0,await ys(
this.ledger,e,b),Od(e,b),i==="edit"&&await this.#i(e,b),b}async#i(e,t){let i=await this.ledger.shown(e,t.target);i?.silent&&
(t.attributes={[Pt]:"",...t.attributes});let r=this.operations.filter(o=>o.kind==="edit"&&o.timeline===t.timeline&&o.target===
t.target&&!o.reason);t.attributes={[Qe]:(r.at(-1)??i)?.attributes?.[Qe]??"",...t.attributes},Z(t).length===0&&delete t.attributes[Qe];
let n=h(i?.thread_seq_id);n&&!E(t)&&(t.attributes=Qt(t.attributes,n)),Li(t,i?.expires_at),this.ledger.config.overwritingEdits||
(t.expectedRevision??=await this.#r(t))}async#r(e){let t=await this.ledger.shown(this.ledger.timelines.get(e.timeline),e.
target),i=this.operations.filter(r=>r.state==="sent"&&Cd(r,e));return t&&Math.max(h(t.revision?.revision),...i.map(r=>r.
expectedRevision+1))}#s(e){for(let t of this.operations)!Cd(e,t)||t.order<=e.order||t.state!=="queued"||t.expectedRevision===
e.expectedRevision&&(t.expectedRevision++,this.storeOperation(t))}queuedMute(e){let t=i=>!i.reason&&i.state!=="sent"&&this.
ledger.mutedBy(i)===e;return this.operations.filter(t).map(ui).at(-1)}#n(e){let t=this.ledger.mutedBy(e);!t||e.state==="\
sending"||(this.#e=!0,e.state==="sent"&&(t.dialog?.exists?!e.maybe:!this.ledger.account.token)&&(this.ledger.change(t.id).
dialog=me(t.dialog,ui(e))))}};async function ku(s,e){if(s.target!==u(e.revises))return!1;let t=Te({sender:e.sender,client_time:s.
clientTime},s);return s.kind!=="append"||await tt(e)===await tt(t)}function jo(s){s.audience?.outdated||(s.audience={...s.
audience,outdated:!0})}var xu=400,Yr=s=>!!(s.role||s.left||s.audience?.exists),Xr=class{constructor(e,t,i){this.ledger=e;this.link=t;this.outbox=
i}ledger;link;outbox;#e=new Map;#t;countWrites(e,t){let i=(this.#e.get(e)??0)+t;i>0?this.#e.set(e,i):this.#e.delete(e)}disconnect(){
this.#e.clear()}wrote(e,{append:t,revise:i}){this.link.v2&&this.#t===e&&(this.#t=void 0);let r=e.audience??{},n=h((t??i)?.
participants_version),o=n?"participants":"version",a=n||(t?.inboxes?h(t.recipients_version):0);if(n&&(this.link.hashes=!0),
a>0&&a!==r[o]){this.ledger.change(e.id).audience={exists:!0,[o]:a,outdated:!0};return}let d=a===0||!r.hash;d!==!!r.outdated&&
(this.ledger.change(e.id).audience={...r,outdated:d})}needsAudience(e){return this.link.modern?Yr(e)&&e.audience?.outdated&&
!e.audience.tooMany&&!this.#e.has(e)?!0:this.outbox.operations.some(t=>t.timeline===e.id&&Xt(t)):!1}askAudience(e){let{turn:t}=e;
this.#t=e;let i={list_participants:{timeline:e.id,page_size:xu}};this.link.hashes&&(i.accept_hash=!0),this.link.ask("aud\
ience",i,async({list_participants:r,participants_hash:n,problem:o})=>{!r&&q(o)?(this.link.greeted=!1,this.link.pause(o)):
e.turn===t&&e.doubt!==T.Restored&&this.#i(this.ledger.change(e.id),n||await Tu(r),r)})}#i(e,t,i){let r=this.outbox.operations.
filter(o=>o.timeline===e.id&&Xt(o)),n=e.audience?.hash?e.audience.hash===t:!r.some(o=>o.maybe);for(let o of r)delete o.restored,
n?this.outbox.storeOperation(o):this.outbox.end(o,Yt);e.audience={...e.audience,hash:t,tooMany:!t,outdated:this.#e.has(e)||
this.#t!==e},i&&(e.audience.participants=h(i.conversation?.version)),h(i?.conversation?.count)>0&&!i?.conversation?.fan_out&&
(e.audience.version=0)}doubtAudiences(){for(let e of this.outbox.operations){let t=this.ledger.timelines.get(e.timeline);
if(e.adrift&&e.reason===Y&&this.outbox.revive(e),!Xe(e)||e.reason||!Yr(t))continue;let i=this.link.v2&&e.kind==="append";
(e.maybe||e.state==="sending"&&!i)&&jo(t),e.restored=!0,this.outbox.storeOperation(e)}for(let e of this.ledger.timelines.
values())e.audience&&={exists:!!e.audience.exists,hash:!e.audience.outdated&&e.audience.hash||""}}};async function Tu(s){
if(!s||s.next_page_token)return"";let e=(s.participants??[]).map(t=>`${t.user} ${h(t.first_seq_id)} ${C(t.joined_at)}
`);return wi(e.join("")||String(h(s.recipients_version)))}var Zr=(s,e)=>A(e?.sender)===s.config.user,en=class{constructor(e,t,i,r,n){this.ledger=e;this.outbox=t;this.t=i;this.equal=
r;this.first=n}ledger;outbox;t;equal;first;recalls=[];writes=[];#e=new Map;#t=new Map;async takeEntry(e){let{t}=this,i=u(
e.revises);this.#e.set(u(e),e),this.#t.has(i)||this.#t.set(i,h(e.revises.revision)-1),!(!e.revises.redacted||!Zr(this.ledger,
e)||i<this.first||k(t.intervals,i))&&this.recalls.push({...await tn(this.ledger,t,i),reason:i>this.equal?Y:""})}async takeMessage(e){
let{t,equal:i}=this,r=u(e),n=this.#e.get(u(e.revision)),o=Zr(this.ledger,e)&&F(e);if(o&&(this.writes=this.writes.filter(
M=>Ye(M)!==o.target||F(M)?.key!==o.key)),r<=i&&u(e.revision)<=i||e.revision?.expired)return;if(e.revision?.redacted){if(!Zr(
this.ledger,e)&&!Zr(this.ledger,n))return;r<=i?this.recalls.push(await tn(this.ledger,t,r)):this.#i(e);return}let{type:a,
payload:d,attributes:l}=e,c=it(t,C(e.server_time)),m={kind:"append",id:e.message_id,timeline:t.id,type:a,payload:d,attributes:l,
maybe:!0,restored:Yr(t),expiresMillis:c};Li(m,e.expires_at);let{sender:b="",message_id:v}=(r>i?e:n)??{};if(b!==this.ledger.
reader){if(!this.ledger.account.former?.includes(b))return;m.sender=b,m.reason=ft}if(r>i)Pd(t,m,e),this.writes.push({...m,
clientTime:e.client_time});else{let M=this.ledger.config.overwritingEdits?void 0:this.#t.get(r)??0;this.writes.push({...m,
kind:"edit",id:v,target:r,expectedRevision:M})}}#i(e){this.writes=this.writes.filter(t=>t.id!==e.message_id),e.sender!==
this.ledger.reader&&(this.t.recalled=us(this.t.recalled,e.message_id))}async adapt(e){let{equal:t}=this,i=await this.ledger.
get(this.t,e.target);if(!i||e.reason===Y||e.reason===ft)return;if(e.target>t&&e.kind==="recall")return this.#i(i),this.outbox.
remove(e);if(e.reason)return;let r=this.writes.find(o=>o.target===e.target||o.kind==="append"&&o.id===i.message_id),n=this.#t.
get(e.target);if(e.target>t&&r&&r.reason!==ft)Object.assign(r,{type:e.type,payload:e.payload,attributes:e.attributes}),this.
outbox.remove(e);else if(e.target<=t&&n!==void 0){if(this.writes=this.writes.filter(o=>o!==r),e.expectedRevision===void 0)
return;e.expectedRevision=n+Math.max(0,e.expectedRevision-h(i.revision?.revision)),this.outbox.storeOperation(e)}}};async function tn(s,e,t){
return{kind:"recall",id:await wi(`${s.reader} ${s.account.history} ${t}
`),timeline:e.id,target:t,restored:!0}}var sn=class{constructor(e,t){this.ledger=e;this.outbox=t}ledger;outbox;async lostOperations(e,t,i){let r=new en(this.ledger,
this.outbox,e,t,i),n=(await this.ledger.read(e,p(Math.max(1,i)))).filter(o=>!o.source);for(let o of n)u(o)>t&&u(o.revises)>
0&&await r.takeEntry(o);for(let o of n)o.revises||await r.takeMessage(o);for(let o of this.outbox.operations)o.timeline!==
e.id||o.adrift||(await ys(this.ledger,e,o),o.target>0&&o.state!=="sending"&&o.state!=="sent"&&await r.adapt(o));for(let o of r.
writes)await ys(this.ledger,e,o),o.adrift=!!o.targetId&&vs(o)>t,!o.adrift&&Ye(o)>t&&(o.reason=Y);return[...r.recalls,...r.
writes.filter(o=>!this.ledger.hasPassed(o.expiresMillis))]}#e(e,t){if(!e.targetId||vs(e)<=t)return this.outbox.end(e,Y);
e.adrift=!0,this.outbox.storeOperation(e)}rewindOutbox(e,t){for(let i of this.outbox.operations)i.timeline!==e.id||i.state===
"sending"||i.reason===Y||(i.state==="sent"?this.outbox.remove(i):i.target>t&&this.#e(i,t));this.rewindTags(e,t)}rewindTags(e,t){
for(let i of this.outbox.operations)i.timeline!==e.id||i.state==="sending"||i.reason===Y||Ye(i)>t&&this.#e(i,t);as(e,i=>i.
read<=t),Nt(e,i=>i.root<=t),e.expired=e.expiredMillis=void 0,e.termless&&=Math.min(e.termless,t),os(e,t),e.quietRun=void 0,
this.ledger.dropSummaries(e,p(1)),e.unsummed=e.intervals}repeat(e,t,i=""){let r=this.outbox.operations.filter(n=>n.timeline===
e.id&&ke(n)&&t.length>0);for(let n of t){if(this.outbox.operation(e.id,n.id))continue;let o=this.outbox.enqueue(n);o.maybe=
!!n.maybe,n.sender&&(o.sender=n.sender),n.adrift&&(o.adrift=!0),n.restored&&(o.restored=!0),n.reason||i?this.outbox.end(
o,n.reason||i):this.outbox.requeue(o)}for(let n of r){let o=this.outbox.nextOrder();this.outbox.remove(n),n.order=o,this.
outbox.operations.push(n),this.outbox.requeue(n)}}async recallAgain(e,t){e.recalled?.includes(t.message_id)&&(e.recalled=
Or(e.recalled,t.message_id),t.revision?.redacted||this.repeat(e,[await tn(this.ledger,e,u(t))]))}async leaveAgain(){for(let e of this.
ledger.account.quit??[])if(this.ledger.timelines.get(e)?.listed){if(this.ledger.account.missed)this.ledger.setQuit(e,!1);else if(this.
ledger.account.restored){let t=await wi(`${this.ledger.reader} ${this.ledger.account.history}
`);this.outbox.operation(e,t)||this.outbox.enqueue({kind:"leave",id:t,timeline:e})}}this.ledger.account.restored&&(this.
ledger.account.restored=void 0,this.ledger.storeAccount())}async keepUnverified(e,t){if(!e.lostAfterMillis)return;let i=(await this.
ledger.read(e,p(1,t-1))).find(n=>C(n.server_time)>e.lostAfterMillis);if(!i)return;e.lostAfterMillis=void 0;let r=await this.
lostOperations(e,u(i)-1,1);this.repeat(e,r.filter(n=>n.kind!=="recall"),Yt)}};var _u=8,Mu=16,Ou=131072,Su=8192,rn=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r}ledger;link;outbox;audiences;#e=new WeakMap;#t;sendOutbox(){
this.ledger.isDue(this.link.outboxPausedUntil)&&this.#i(e=>e.doubt===T.NoDoubt||e.refused||!!e.left)}sendWithHello(){if(!zs(
this.ledger.account))return;let e=Su;this.#i((t,i)=>{let r=Rt(i.payload)+X(i.type+Object.entries(i.attributes).flat().join(
"")).length;return i.kind!=="append"||i.restored||t.doubt!==T.NoDoubt||r>e?!1:(e-=r,!0)})}takeEchoed(){let e=this.#t;return this.#t=
void 0,e}#i(e){let t=this.outbox.operations.filter(r=>r.state==="sending"),i=new Set;for(let r of this.outbox.operations){
let n=this.ledger.timelines.get(r.timeline);if(!ke(r)||i.has(n))continue;let o=t.filter(a=>a.timeline===n.id).at(-1);if(!this.#r(
r,o)||!e(n,r))i.add(n);else if(this.#o(r))this.outbox.end(r,"UNSUPPORTED");else if(Xt(r)&&(n.left||n.refused||!this.link.
modern))this.outbox.end(r,Yt);else if(Xt(r)||r.adrift&&this.#s(r)||this.#n(r))i.add(n);else if(r.adrift)this.outbox.end(
r,Y);else{if(!this.#a(t,r))return;t.push(r),this.#d(n,r,o)}}}#r(e,t){return!t||this.link.v2&&e.kind==="append"&&t.kind===
"append"&&t.order<e.order}#s(e){let t=this.outbox.operation(e.timeline,e.targetId);return!!t&&!t.reason&&(t.order<e.order||
!ke(t))}#n(e){return e.kind==="leave"&&(!this.link.hasWholeInbox()||this.link.awaitsSync())}#o(e){return!this.link.knowsTerms&&
e.kind==="append"&&Io(e)?!0:e.kind==="leave"&&!this.link.modern||!this.link.knowsTags&&!!F(e)}#a(e,t){let i=e.reduce((r,n)=>r+
Rt(n.payload),Rt(t.payload));return e.length>0&&i>Ou?!1:e.length<(this.link.v2?Mu:_u)}#d(e,t,i){t.attempts++,this.outbox.
setState(t,"sending"),Xe(t)&&this.audiences.countWrites(e,1);let r=this.#l(t);i&&(r.after=this.#e.get(i)),this.link.v2&&
r.append&&(r.accept_echo=!0);let n=this.link.ask("outbox",r,o=>{o.echo&&r.accept_echo&&(this.#t=Pu(this.ledger.inbox,r.append,
o));let a=this.ledger.timelines.get(e.id)!==e;Xe(t)&&!a&&(this.audiences.countWrites(e,-1),this.ledger.pending.add(e),o.
problem||this.audiences.wrote(e,o)),this.#u(t,o)});this.#e.set(t,n)}#l(e){if(e.kind==="leave")return{set_participants:{timeline:e.
timeline,remove:[this.ledger.config.user]}};let t={timeline:e.timeline,message_id:e.id,sender:e.sender??this.ledger.reader},
i={type:e.type,payload:e.payload,attributes:e.attributes};if(e.kind==="append"){let o=e.clientTime&&{client_time:e.clientTime},
a=Sd(e,this.link.hasTerms());return{append:{...t,...i,...o,...a,fan_out:{recipients:!0}}}}let r=e.kind==="edit"?{content:i}:
{redact:!0},n=e.expectedRevision!==void 0&&{expected_revision:String(e.expectedRevision)};return{revise:{...t,seq_id:String(
e.target),...r,...n}}}#u(e,t){let{append:i,revise:r,set_participants:n,problem:o}=t;if(e.state!=="sending")return;let a=u(
i??r),d=$e(o)&&(Z(e).length>0||Io(e));if(n)this.ledger.setQuit(e.timeline,!0),this.outbox.finish(e);else if(Ru(e,o))this.
outbox.remove(e);else if(a>0){let l=this.ledger.change(e.timeline);e.seqId=a,l.announced=Math.max(l.announced,a),Li(e,Rd(
t,e)),this.outbox.setState(e,"sent"),this.outbox.forgetSent(l)}else this.link.wasHeldBack(o)?(e.attempts--,this.link.recover(
o),this.outbox.requeue(e)):q(o)&&!d?(e.maybe||=!o||Et(o),e.kind==="leave"&&this.link.doubtOutcome(o),this.link.pauseOutbox(
o),this.outbox.requeue(e)):(e.maybe&&=o?.title!=="MESSAGE_ID_CONFLICT"&&o?.title!==Is,o?.detail&&(e.detail=o.detail),this.
outbox.end(e,o?.title??""))}};function Ru(s,e){return s.kind==="append"?!!s.expiresAt&&e?.title==="REDACTED":!!s.restored&&
s.kind==="recall"&&(e?.title==="REDACTED"||e?.title==="MESSAGE_NOT_FOUND")}function Pu(s,e,{append:t,echo:i={}}){let{fan_out:r,
timer_seconds:n,expires_at:o,...a}=e,{seq_id:d,server_time:l,digest:c}=t??{},m=ls({...a,seq_id:d,server_time:l,digest:c,
silent:!!i.silent},i);return h(i.inbox_seq_id)===0?m:{...m,timeline:s,seq_id:i.inbox_seq_id,digest:i.inbox_digest,server_time:i.
inbox_server_time??l,source:{timeline:m.timeline,seq_id:d,digest:c,gone:!1}}}var Cu=900,nn=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.restore=i;this.holes=r;this.resets=n;this.stream=
o}ledger;link;restore;holes;resets;stream;#e=new WeakMap;async#t(e){let t=new Map([[e.complete+1,await yi(e.id)]]);e.complete>
0&&e.digest&&t.set(e.complete,e.digest);let i=e.intervals.at(-1)?.last;i&&t.set(i,(await this.ledger.get(e,i)).digest);let r=e.
intervals[0]?.first??1/0;for(let d=0,l=e.complete+1;l>r;d=Math.max(1,2*d)){l=Math.max(e.complete-d,r);let c=await this.ledger.
get(e,l);c&&t.set(l,c.digest)}let n=this.#e.get(e),o=n?await this.ledger.read(e,n):[],a=Math.floor(o.length/Cu)+1;for(let[
d,l]of o.entries())(d%a===0||d===o.length-1)&&t.set(u(l),l.digest);return[...t].sort(([d],[l])=>d-l).map(([d,l])=>({seq_id:String(
d),digest:l}))}#i(e,t){let i=h(t.equal_to_seq_id),r=Math.max(1,h(t.timeline?.first_seq_id)),n={first:Math.max(i,r),last:h(
t.differs_at_seq_id)},o=this.#e.get(e),a=n.first!==o?.first||n.last!==o.last,d=_e(e.intervals,{first:Math.max(i+1,r),last:n.
last-1}),l=Uo(e,t)&&a&&d.length>0;return this.#e.set(e,l?n:void 0),l}async verify(e){let t=await this.#t(e),{announced:i,
complete:r,turn:n}=e;this.link.ask("verify",{verify:{timeline:e.id,points:t}},async({verify:o,problem:a})=>{if(e.turn!==
n||this.ledger.change(e.id).complete!==r||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e))return;let d=a?.
title==="TIMELINE_NOT_FOUND";!o&&!d&&a?.title!=="MESSAGE_NOT_FOUND"?e.refused=this.link.failedFor(e,a):(!o||!this.#i(e,o))&&
await this.#r(e,o,d,i)})}async#r(e,t,i,r){if(e.id===this.ledger.inbox&&e.doubt===T.Restored){let n=t?Uo(e,t):i,o=h(t?.timeline?.
first_seq_id),a=h(t?.equal_to_seq_id),d=Math.max(a,o>=e.floor?o-1:0);await this.#o(e,a,n?d:e.complete,n)}i?await this.#n(
e,r):t?await this.#s(e,t,r):await this.stream.raiseFloor(e,e.complete+2),e.doubt===T.Restored&&this.restore.rewindTags(e,
h(t?.equal_to_seq_id)),e.doubt=T.NoDoubt,e.lostAfterMillis=void 0,await this.stream.drain(e)}async#s(e,t,i){let r=h(t.timeline?.
first_seq_id),n=h(t.timeline?.last_seq_id);if(e.id===this.ledger.inbox&&this.ledger.reachInbox(n),e.fromNow)return;let o=h(
t.equal_to_seq_id);if(o===0&&await this.restore.keepUnverified(e,r),e.lostAfterMillis=void 0,Uo(e,t)){let a=k(e.intervals,
e.complete),d=a?a.first-1:e.complete;((e.intervals[0]?.first??1/0)<=o||e.selections&&o>0)&&(d=o);let c=Math.min(Math.max(
o,d),n);this.ledger.stats.differences++,this.ledger.emit({kind:"diverged",timeline:e.id,from:e.complete,to:c});let m=await this.
restore.lostOperations(e,o,r);await this.resets.rewind(e,o,c),this.restore.rewindOutbox(e,o),this.restore.repeat(e,m)}else
e.doubt===T.Restored&&this.restore.repeat(e,await this.restore.lostOperations(e,e.complete,r));e.complete>0&&!k(e.intervals,
e.complete)&&(e.digest=""),e.doubt===T.Restored&&(this.holes.unpark(e),await this.resets.refetchRevised(e,e.complete),Tt(
e),Au(e,o,r),e.read=Math.min(e.read,e.complete),e.readAcked=e.delivered=0,this.resets.beginAnew(e)),e.announced===i&&(this.
holes.unpark(e),e.announced=e.complete),e.announced=Math.max(e.announced,n),await this.stream.raiseFloor(e,r)}async#n(e,t){
e.complete===0&&e.role&&this.ledger.emit({kind:"deleted",timeline:e.id,from:0}),await this.resets.vanished(e,t),e.role&&
await this.stream.depart(e)}async#o(e,t,i,r){let n=C((await this.ledger.get(e,i))?.server_time)||+r;for(let o of this.ledger.
timelines.values()){let a=o.left&&o.leftAt||1/0;o.doubt!==T.Restored||this.ledger.isFeed(o.id)||a<=t||(this.ledger.change(
o.id).leftAt=void 0,n&&a>i&&(o.lostAfterMillis=Math.min(n,o.lostAfterMillis??n)))}this.link.relist()}};function Uo(s,e){
let t=h(e.differs_at_seq_id);return t>0&&t<=s.complete||h(e.timeline?.last_seq_id)<s.complete}function Au(s,e,t){s.floor=
Math.min(s.floor,Math.max(1,t)),s.clearedTo&&s.clearedTo<=e+1?(s.cleared=s.clearedTo,s.floor=Math.max(s.floor,s.clearedTo),
s.hiddenAt===s.clearedTo&&(s.hiding=!0)):s.clearedTo=void 0,s.hiddenAsked=!1,s.hiding||(s.hiddenAt=void 0)}var Du=9223372036854,Lu=1024,Eu=100,on=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.dialogs=r}ledger;link;outbox;dialogs;#e=0;#t=!1;outdate(){
this.#e=0}wake(){this.#e<1/0&&this.ledger.wakeAt(Math.max(this.#e,this.ledger.now))}unsentAfter(e,t){let i=this.ledger.timelines.
get(e),r=t.mutedUntilMillis??0;w(!!i&&!i.left&&this.ledger.mayHaveDialog(e),"timeline","must be a conversation that the \
user has"),w(r===0||!!t.muted,"mutedUntilMillis","goes only with muted set to true");let n=!t.notificationLevel||t.muted===
(t.notificationLevel!=="everything");w(n,"notificationLevel","goes only with muted set to true, or to false for everythi\
ng");let o=Number.isInteger(r)&&r>=0&&r<=Du;w(o,"mutedUntilMillis","must be a whole number, and between 1970 and 2262");
let a=Ut(i.unsent,t);if(!N(t.attributes))return a;w(t.attributes[""]===void 0,"attributes","must not have an empty key");
let d=Object.entries(me(i.dialog,a).attributes??{}).flat();for(let l of[d,Ad(e,a).remove_attributes])for(let c of[...l,l.
join("")])Ae("attributes",c,Lu);return a}replaceMute(e){let t=this.ledger.mutedBy(e);t&&(this.ledger.change(t.id).unsent=
N({...t.unsent,...gr}))}#i(e){if(e.left)return{};let t=N(me(me(e.dialog,this.outbox.queuedMute(e)),e.unsent),(i,r)=>!r)??
{};return t.muted&&(t.notificationLevel??="mentions"),!t.mutedUntilMillis||t.timed&&this.#t||(t.mutedUntilMillis>this.ledger.
now?this.#e=Math.min(this.#e,t.mutedUntilMillis):Object.assign(t,gr)),t}reviewMutes(){let e=this.link.up&&this.dialogs.synced;
if(!(this.ledger.now<this.#e&&e===this.#t)){this.#t=e,this.#e=1/0;for(let t of this.ledger.timelines.values())xo(this.#i(
t),t)||this.ledger.change(t.id)}}settleDialog(e){let{muted:t,mutedUntilMillis:i,notificationLevel:r,pinned:n,markedUnread:o,
attributes:a,direct:d,hiddenBefore:l=0}=this.#i(e);Object.assign(e,{muted:t,mutedUntilMillis:i,notificationLevel:r,pinned:n,
markedUnread:o,direct:d});let c=N(a);JSON.stringify(c)!==JSON.stringify(e.dialogAttributes)&&(e.dialogAttributes=c),e.listed||=
this.ledger.isSynced(e)&&!e.left;let m=Math.max(e.hiddenAt??0,l),b=m>(e.revived??0)&&(m>=$(e)||this.ledger.account.terms);
e.hidden=b&&u(e.newest)<=(e.hiddenTo??0)&&e.unread===0||void 0}mayUpdate(e){return this.link.awaitsSync()||e.unsent?.notificationLevel&&
this.link.awaitsTerms()?!1:this.link.dialogs&&!e.unsettable&&!qe(e)&&!this.outbox.queuedMute(e)}updateDialogs(e){let t=e.
slice(0,Eu).map(o=>[o,o.unsent]);for(let[o,a]of t)this.link.attempt(o,{settings:a});let i=Ti(e),r=this.link.hasTerms(),n={
user:this.ledger.config.user,partial_success:!0,updates:t.map(([o,a])=>Ad(o.id,a,r))};this.link.ask("ack read",{update_dialogs:n},
({update_dialogs:o,problem:a})=>{if($e(a))return this.dialogs.fallBack();if(!o&&q(a))return this.link.pauseOutbox(a);for(let[
d,l]of t){let c=a?.title??o?.failed?.find(m=>m.timeline===d.id)?.error?.reason;this.ledger.change(d.id)!==d||c&&!i(d.id)||
(this.#r(d,l,c),!(c||r||!l.notificationLevel)&&(d.dialog=N({...d.dialog,notificationLevel:void 0}),this.ledger.emit({kind:"\
refused",timeline:d.id,reason:"UNSUPPORTED"})))}})}#r(e,t,i){if(!i&&this.link.hasTerms()&&br(e.dialog,t)&&bi(e,"settings\
Version"),i?this.ledger.emit({kind:"refused",timeline:e.id,reason:i}):e.dialog=me(e.dialog,t),!i&&t.mutedUntilMillis&&this.
link.resync(),i==="PERMISSION_DENIED"){e.unsettable=!0;return}e.unsent=ss(e.unsent,i&&t.attributes?{attributes:t.attributes}:
t)}};function Ad(s,e,t=!1){let i=t&&e.notificationLevel&&is[e.notificationLevel];return{...i?{notification_level:i}:{muted:e.
muted},timeline:s,pinned:e.pinned,marked_unread:e.markedUnread,muted_until:e.mutedUntilMillis?new Date(e.mutedUntilMillis).
toISOString():void 0,set_attributes:me({},e).attributes,remove_attributes:Object.keys(e.attributes??{}).filter(r=>!e.attributes[r]).
sort(H)}}var Dd=1024,Ld=s=>!!s.bytes||s.intervals.length===0,an=s=>s.reduce((e,t)=>e+He(t.timeline??"",0).length+JSON.stringify(t).
length,0);async function dn(s,e,t){let i=0;for(let r of t)for(let n=r.first;n<=r.last;n+=Dd){let o=await s.scan(He(e,n),
He(e,Math.min(r.last,n+Dd-1)));for(let[a,d]of o)i+=a.length+d.length}return i}async function Ed(s,e,t){let i=e.saved?.intervals??
[];if(e.intervals.length===0)e.bytes=void 0;else if(e.bytes||i.length===0){let n=t.map(u).filter(o=>k(i,o)).map(R).reduce(
P,sr(i,e.intervals));e.bytes=(e.bytes??0)+an(t)-await dn(s,e.id,n)}}var Id=1024,qu=4096,Iu=256,jd=16,qd=128;function ws(s,e,t){s.drop(s.change(e.id),t),e.wanted=_(e.wanted,t),e.quietReactions&&
(e.intervals[0]?.first??1/0)>t.last&&Ee(e,i=>_(i.gaps,p(1,t.last)))}async function Ud(s,e,t,i){let r=Math.max(e.pruned??
0,e.intervals[0]?.first??1/0)+1,n=r+Iu-1;if(n>t)return;let o=[];for(let a of await s.read(e,p(r,n))){let d=u(a);s.refersToConversation(
a)&&d%qu>0&&k(i,d)&&(o=P(o,R(d)))}for(let a of o){let d=a.last-a.first+1>=jd;(!k(e.intervals,a.first-1)||d&&await ju(s,e))&&
ws(s,e,a)}s.change(e.id).pruned=n,s.wakeAt(s.now)}async function ju(s,e){if(e.intervals.length<=qd)return!0;for(let t of e.
intervals.slice(1,qd/2))if(!(t.last>(e.pruned??0)||t.last-t.first>=jd)&&(await s.read(e,t)).every(i=>s.refersToConversation(
i)||s.isParticipation(i)))return ws(s,e,t),!0;return!1}var Uu=1024,Fu=64,Nu=1e4,ln=class{constructor(e,t){this.ledger=e;this.link=t}ledger;link;consumed=new Set;#e=[];#t=!1;keepWindow(e,{
timeline:t,messages:i,loading:r,older:n,newer:o}){let a=i.map(u),d=t.complete+a.length,l=Math.min(e.around||e.last||t.complete,
d),c=n?Math.min(l,a[0]??l):1,m=e.last||o?Math.max(l,...a.slice(-1)):d,b=p(c,m),v=e.tag?a.map(R):void 0;this.#i({timeline:t.
id,view:JSON.stringify(e),read:b,tagged:v,loading:r})}keepLoaded(e,{first:t,last:i}){this.#i({timeline:e.id,view:"",read:p(
t,Math.min(i,e.complete))})}#i(e){let t=this.#e.filter(i=>i.timeline!==e.timeline||i.view!==e.view);this.#e=[...t,e].slice(
-Fu)}async usage(){let e=[];for(let t of this.ledger.timelines.values())t.intervals.length>0&&e.push([t.id,t.bytes??await dn(
this.ledger.store,t.id,t.intervals)]);return{bytes:e.reduce((t,[,i])=>t+i,0),timelines:Object.fromEntries(e)}}objection(e){
return e.left||e.refused?"cannot be fetched again; forget removes it":e.doubt!==T.NoDoubt||e.lostAfterMillis?"has yet to\
 be compared with the cluster's":e.id===this.ledger.settings?"must not be that of the settings":""}#r(e){let t=e.id===this.
ledger.inbox?e.complete-Id:e.complete;return[...this.consumed].some(i=>e.id.startsWith(i))?Math.min(t,e.consumed):t}#s(e){
if(this.objection(e))return[];let t=this.link.hasTags()&&!this.ledger.isFeed(e.id);return this.#e.filter(r=>r.timeline===
e.id).flatMap(r=>t&&r.tagged||[r.read]).reduce(_,_e(e.intervals,p(1,this.#r(e))))}#n(e){let t=this.#e.filter(r=>r.timeline===
e.id&&r.loading),i=e.views.pages.length>0||xt(e).length>0;for(let r of t)r.lookBy=i?0:r.lookBy||this.ledger.now+Nu,r.loading=
i||!this.ledger.isDue(r.lookBy);return t.some(r=>r.loading)}evict(e){ws(this.ledger,e,p(1,this.#r(e)))}async review(){if(!this.
link.up||!this.link.greeted)return;let e=this.ledger.timelines.get(this.ledger.inbox);this.objection(e)||await Ud(this.ledger,
e,this.#r(e),this.#s(e)),this.ledger.config.maxStoreBytes&&await this.#o(this.ledger.config.maxStoreBytes)}async#o(e){let t=0;
for(let n of this.ledger.timelines.values()){if(!Ld(n)&&!this.ledger.touched.has(n))return this.ledger.change(n.id).bytes=
await dn(this.ledger.store,n.id,n.intervals),this.ledger.wakeAt(this.ledger.now);t+=n.bytes??0}let i=t-.9*e;this.#t=(t>e||
this.#t&&i>0)&&await this.#a(i);let r=an([...this.ledger.touched].flatMap(n=>this.ledger.writtenIn(n)));(this.#t||r>0&&t+
r>e)&&this.ledger.wakeAt(this.ledger.now)}async#a(e){let t=[...this.ledger.timelines.values()].filter(i=>i.bytes);for(let i of t.
sort((r,n)=>n.bytes-r.bytes||H(r.id,n.id))){let r=this.#s(i),[n]=r;if(!n)continue;if(this.#n(i)){if(e<=this.ledger.config.
maxStoreBytes/5)return!1;continue}let o=n.first;e=Math.min(e,i.bytes/2);let a=sr(i.intervals,r).find(d=>d.first>n.first)?.
first??1/0;for(let d of await this.ledger.read(i,p(n.first,Math.min(a,n.first+Uu)-1)))if(o=u(d),e-=an([d]),e<=0)break;return ws(
this.ledger,i,p(n.first,o)),!0}return!1}};var cn=class{constructor(e,t,i,r,n){this.ledger=e;this.link=t;this.outbox=i;this.gaps=r;this.stream=n}ledger;link;outbox;gaps;stream;async take(e,t,i){
let r=t.map((n,o)=>i.previous_digests?.[o]||t[o-1]?.digest);for(let[n,o]of t.entries())if(r[n]&&!await Bt(r[n],o))return this.
ledger.damaged(e,u(o));if(e.id===this.ledger.inbox&&this.#e(),i.skipped)return this.#t(e,t,i);for(let[n,o]of t.entries())
if(this.gaps.cross(e,u(o)-1,r[n]),await this.stream.take(e,{message:o}),I(e))return;this.gaps.cross(e,u(i),i.digest),this.
outbox.forgetSent(e),await this.stream.drain(e)}#e(){this.link.resync();for(let[e,t]of this.ledger.timelines)!t.dialog?.
exists&&!t.left&&this.ledger.isConversation(e)&&(this.ledger.change(e).stale=!0)}async#t(e,t,i){let[r,n]=[e.complete+1,u(
i)];if(!(n<r)){this.ledger.emit({kind:"skipped",timeline:e.id,from:r,to:n});for(let o of t){if(u(o)<r)continue;let a=this.
ledger.isWithheld(o),d=!o.source&&o.revises?.redacted&&A(o.sender)===this.ledger.config.user;(a||d)&&await this.ledger.put(
e,o),a||await this.stream.takeEffect(e,o)}e.id!==this.ledger.inbox&&(os(e,e.complete),e.intervals[0]&&(e.unsummed=[p(e.intervals[0].
first,Oi(e))]),Fd(e,n)),e.turn++,await this.stream.jump(e,n,i.digest)}}async skipBlindly(e){e.left||!this.link.up||this.
link.catchesUp()||this.link.v2&&!this.link.greeted&&this.link.awaitsTerms()||ms(this.ledger,e,e.announced)&&(this.ledger.
emit({kind:"skipped",timeline:e.id,from:e.complete+1,to:e.announced}),e.id===this.ledger.inbox?this.link.setMissed(!0):(this.
ledger.drop(e,p(1)),os(e),Fd(e,e.announced)),e.turn++,e.wanted=[],this.link.unfollow(e),await this.stream.jump(e,e.announced))}};
function Fd(s,e){s.stale||=s.counted<e,s.previewed<e&&Tt(s)}var un=class{constructor(e,t,i){this.ledger=e;this.index=t;this.link=i}ledger;index;link;isNext(e,t){return u(t)<=e.complete+
1?u(t)===e.complete+1:this.link.catchesUp()&&!t.source&&!!t.gap?.digest&&h(t.gap.after_seq_id)<=e.complete}cross(e,t,i=""){
t<=e.complete||(this.index.noteCrossed(e,p(e.complete+1,t)),e.counted>=e.complete&&(e.counted=Math.max(e.counted,t)),e.consumed===
e.complete&&(e.consumed=t),e.complete=t,e.announced=Math.max(e.announced,t),e.digest=i)}keepOvertaken(e,t){let i=A(t.sender)===
this.ledger.config.user&&F(t);!i||!this.link.catchesUp()||k(e.intervals,u(t))||(et(e,R(i.target)),!I(e)&&k(ee(e,{}).gaps,
u(t))&&kt(e,R(u(t))))}};var Bu=1024,Wu={quiet:100,age:1e3},Hu={quiet:500,age:5e3},$u=64,hn=class{constructor(e,t){this.ledger=e;this.link=t}ledger;link;#e=new WeakMap;#t=0;#i=new WeakMap;held=[];#r(e){
let t=this.ledger.timelines.get(e);return this.link.hasState||!this.ledger.mayHaveDialog(e)?!1:!t||t.left||t.refused||t.
joinedMillis?this.link.dialogs:!t.probed}hold(e,t){let i=e.id;return this.ledger.refersToConversation(t)?i=t.source.timeline:
this.ledger.isParticipation(t)&&(i=t.attributes?.timeline),!i||!this.#r(i)?!1:(!this.link.dialogs&&!this.ledger.timelines.
get(i).stale&&(this.ledger.change(i).stale=!0),this.held.includes(e)||this.held.push(e),!0)}holds(e){return this.held.includes(
e)||this.#r(e.id)||e.id===this.ledger.inbox&&this.link.dialogs&&!this.link.hasState}#s(e){return this.#e.has(e)||this.#e.
set(e,{parked:new Map,since:Ge,lastPush:Ge}),this.#e.get(e)}park(e,t){let i=this.#s(e),r=i.parked.get(u(t.message));i.lastPush=
this.ledger.now,!(r?!r.derived:this.#t>=Bu)&&(i.parked.set(u(t.message),t),r||this.#t++)}takeNext(e,t){let i=this.#e.get(
e)?.parked;if(!i)return;let r=e.complete+1;i.has(r)||(r=Math.min(...[...i.keys()].filter(o=>t(i.get(o).message))));let n=i.
get(r);if(!(!n||this.hold(e,n.message)))return i.delete(r),this.#t--,n}settle(e){if(e.announced<=e.complete&&(e.brought=
0),e.announced<=e.complete&&!this.#e.has(e))return;let t=this.#s(e);e.announced<=e.complete?t.since=Ge:t.since===Ge&&(t.
since=t.lastPush=this.ledger.now)}noteRevised(e,t){this.#i.set(e,(this.#i.get(e)??new Set).add(t))}wasRevised(e,t){return!!this.#i.
get(e)?.has(t)}forgetRevised(e){this.#i.delete(e)}unpark(e,t=1/0){let i=this.#e.get(e)?.parked;for(let r of i?.keys()??[])
r<=t&&i.delete(r)&&this.#t--}missing(e){let t=xt(e),i=e.complete+1;for(let[r,{derived:n}]of[...this.#s(e).parked].sort(([
o],[a])=>o-a))n||(t=P(t,p(i,r-1)),i=r+1);return P(t,p(i,e.announced)).slice(0,$u)}pullAt(e){let{quiet:t,age:i}=e.priority===
y.OnScreen?Wu:Hu,{lastPush:r,since:n}=this.#s(e);return e.wanted.length>0||e.allowance?Ge:Math.min(r+t,n+i)}};var mn=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r;this.restore=n;this.holes=
o}ledger;link;outbox;audiences;restore;holes;beginTurn(e){this.link.unfollow(e),e.turn++,Object.assign(e,cs),e.overtaken=
!0}readmit(e){this.beginTurn(e),e.left&&e.doubt===T.Restored&&(e.returned=!0,e.audience={...e.audience,exists:!0}),e.left&&
!e.hiding&&!this.link.dialogs&&(e.hiddenAt=e.revived=void 0),e.dropped&&(e.floor=1),e.dropped=void 0,e.left=void 0,e.views=
ns(),e.stale=!0,e.unseen=!0}settleLeft(e){this.holes.unpark(e),e.announced=e.complete,e.wanted=[],Object.assign(e,Ri),e.
stale=!1;for(let t of this.outbox.operations)t.timeline===e.id&&t.state==="sent"&&this.outbox.remove(t)}forget(e){for(let t of this.
outbox.operations)t.timeline===e.id&&(t.state==="sending"&&(t.state="unknown"),this.outbox.remove(t));this.ledger.drop(e,
p(1)),this.holes.unpark(e),this.link.unfollow(e),e.turn++,this.link.setForgotten(e.id,!!e.dialog?.exists),this.ledger.deleteKey(
Ws(e.id)),this.ledger.deleteKey(Yi(e.id)),this.ledger.shelves.forget(this.ledger.batch,e.id),this.ledger.timelines.delete(
e.id),this.ledger.pending.delete(e)}takeHistory(e){let t=Vs(e);if(t!==this.ledger.account.history){if(this.ledger.account.
history){this.ledger.emit({kind:"history_changed"});for(let i of this.ledger.timelines.keys()){let r=this.ledger.change(
i);r.doubt=T.Restored,r.dialog&&={...r.dialog,hiddenBefore:0},r.revived=r.hiddenTo=void 0,r.threads&&(r.unsentRead=Math.
min(pi(r),r.read,r.complete)||void 0),this.holes.unpark(r)}this.audiences.doubtAudiences(),this.outbox.resendSent(),this.
ledger.account.restored=!!this.ledger.account.quit?.length||void 0,(this.ledger.account.restored||this.link.dialogs)&&this.
link.relist()}this.ledger.account.history=t,this.ledger.storeAccount()}}beginAnew(e){e.counted=e.complete,e.uncounted=!0,
e.stale=e.id!==this.ledger.inbox,e.subscribed=e.unackable=!1}async vanished(e,t){e.complete>0&&this.ledger.emit({kind:"d\
eleted",timeline:e.id,from:e.complete}),e.left&&await this.restore.keepUnverified(e,e.complete+1);let i=e.announced;for(let n of[
"rewound","hiding","hiddenAt","joinedMillis","attributes"])e[n]=void 0;e.clearedTo=e.revived=e.hiddenTo=e.threads=e.mainLine=
e.timerSeconds=void 0;let r=e.doubt===T.Restored&&!e.left?await this.restore.lostOperations(e,0,1):[];await this.rewind(
e,0,0),this.restore.rewindOutbox(e,0),this.restore.repeat(e,r.filter(n=>n.kind==="append"),"TIMELINE_NOT_FOUND"),e.floor=
1,e.stale=e.listed=!1,i!==t&&(e.announced=i)}async refetchRevised(e,t){if(e.id!==this.ledger.inbox)for(let i of await this.
ledger.read(e,p(1))){if(i.source||u(i.revision)<=t)continue;let r=p(u(i),u(i));this.ledger.drop(e,r),e.wanted=P(e.wanted,
r)}}async rewind(e,t,i){this.ledger.drop(e,p(t+1)),await this.refetchRevised(e,t),Tt(e),(e.cleared??0)>i+1&&(e.cleared=void 0),
(e.hiddenAt??0)>i+1&&(e.hiddenAt=void 0,e.hiding=void 0),this.holes.unpark(e),e.complete=e.announced=i,e.digest=i===0?await yi(
e.id):(await this.ledger.get(e,i))?.digest??"";for(let r of["read","readAcked","delivered","consumed"])e[r]=Math.min(e[r],
i);e.pruned&&=Math.min(e.pruned,i),e.unsentRead&&=Math.min(e.unsentRead,i)||void 0,e.floor=Math.min(e.floor,i+1),e.wanted=
_(e.wanted,p(i+1)),this.beginAnew(e)}};var Gu=(s,e)=>s&&e?Kt(s)===Kt(e):!s&&!e,fn=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.timers=i;this.holes=
r}ledger;link;timers;holes;async revise(e,t){let i=t.revises,r=await this.ledger.shown(e,u(i)),n=k(e.intervals,u(i));if(!n&&
this.link.busy.has("pull")&&this.holes.noteRevised(e,u(i)),i.expired&&u(i)>=u(e.newest)&&(e.previewAt=this.ledger.clusterMillis()),
!i.redacted&&(xi(r)||t.withheld||this.ledger.hasRunOut(r))){r&&!r.revision?.redacted&&await this.timers.blank(e,ls(r,t));
return}let o=i.redacted||!(i.superseded||i.gone||i.compacted);if(!r||!o||h(r.revision?.revision)>h(i.revision))return;let a=h(
r.revision?.revision)===h(i.revision);if(a&&Gu(r.revision?.time,t.server_time))return;let d=ls(Te(r,t),t);if(d.revision=
{revision:i.revision,time:t.server_time,seq_id:t.seq_id,redacted:!!i.redacted,original_content_hash:await tt(r),...i.expired&&
{expired:!0}},!n)return void(e.newest=d);d=await this.ledger.lapsed(d),await this.ledger.put(e,d),!(a||pe(r)&&pe(d))&&this.
ledger.emit({kind:"revised",timeline:e.id,old:r,new:d})}async redactCopies(e,t){let{source:i,revises:r}=t,n=!1;for(let o=u(
t)-1;!n&&o>=(e.intervals[0]?.first??1/0);o-=Sr)for(let a of await this.ledger.read(e,p(Math.max(1,o-Sr+1),o)))if(a.source?.
timeline===i?.timeline){if(n||=u(a.source)<=u(r),u(a.revises)===u(r))await this.ledger.put(e,Te(a,{}));else if(u(a.source)===
u(r)&&!a.revision?.redacted){let d=Te(a,{});d.revision={revision:r?.revision,time:t.server_time,seq_id:i?.seq_id,redacted:!0,
original_content_hash:await tt(a),...r?.expired&&{expired:!0}},await this.ledger.put(e,d),this.ledger.emit({kind:"revise\
d",timeline:e.id,old:a,new:d})}}}};function Nd({source:s={},...e}){return{message:{...e,timeline:s.timeline,seq_id:s.seq_id,digest:s.digest},derived:!0}}var pn=class{constructor(e,t,i,r,n,o,a,d,l){
this.ledger=e;this.index=t;this.link=i;this.outbox=r;this.restore=n;this.holes=o;this.gaps=a;this.revisions=d;this.resets=
l}ledger;index;link;outbox;restore;holes;gaps;revisions;resets;#e=!1;head(e,t){e.heard=!0,e.announced=Math.max(e.announced,
t),e.id===this.ledger.inbox&&this.link.doubtCursors()}async caughtUp(e,t){e.resubscribed=!1,e.heard=!0,e.fromNow&&(e.fromNow=
!1,e.complete=e.delivered=e.consumed=t,t>0&&(e.digest=""),await this.drain(e)),e.announced=Math.max(e.announced,t),e.id===
this.ledger.inbox&&(this.link.live=!0)}async takePushed({messages:e=[],crowded:t=!1}){this.#e=t;for(let i of e){let r=this.
ledger.known(i.timeline);r&&await this.take(r,{message:i})}this.#e=!1}#t(e,t){if(this.link.progress.unreported++,!Le(t)||
A(t.sender)===this.ledger.config.user)return;this.#e||e.channel&&e.priority===y.Background?this.link.reportAround(ze.crowded):
this.link.reportWithin(ze.awaited)}async take(e,t){let i=u(t.message);if(i<=e.complete)return;if(e.announced=Math.max(e.
announced,i),this.gaps.isNext(e,t.message)&&!I(e)&&!this.holes.hold(e,t.message))return await this.#i(e,t),this.drain(e);
this.holes.park(e,t);let{source:r}=t.message;this.holes.held.length>0&&this.ledger.refersToConversation(t.message)&&!r.gone&&
this.ledger.timelines.get(r.timeline)?.probed&&await this.take(this.ledger.change(r.timeline),Nd(t.message))}async release(){
for(let e of this.holes.held.splice(0))await this.drain(e)}async drain(e){let t=i=>this.gaps.isNext(e,i);for(let i;!I(e)&&
(i=this.holes.takeNext(e,t));)this.ledger.change(e.id),await this.#i(e,i);this.holes.unpark(e,e.complete)}async#i(e,{message:t,
derived:i}){let r=u(t)>e.complete+1?t.gap?.digest:e.digest;if(!(r&&await Bt(r,t))){if(i)return;if(r)return this.ledger.damaged(
e,u(t))}if(this.gaps.cross(e,u(t)-1,r),!i&&this.ledger.acknowledges(e.id)&&this.#t(e,t),e.complete=u(t),!this.link.knowsTerms&&
e.timerSeconds!==void 0&&(e.termless=e.complete),e.digest=t.digest??"",await this.ledger.put(e,t),this.ledger.isWithheld(
t))return this.outbox.echo(e,t);if(t=await this.ledger.lapsed(t),rd(this.ledger,e,t),await this.index.noteTags(e,t),await this.
outbox.echo(e,t),!await this.takeEffect(e,t))return;await this.restore.recallAgain(e,t),this.takeMutes([t]);let n=this.ledger.
timelines.get(t.source?.timeline??"");n?.listed&&!n.subscribed&&this.link.resync(),!t.silent&&!At(e,t)&&(e.activityMillis=
Math.max(e.activityMillis,C(t.server_time))),this.ledger.emit({kind:"arrived",timeline:e.id,new:ri(t)})}async takeEffect(e,t){
if(this.ledger.refersToConversation(t))await this.#r(t);else if(ni(t))await this.revisions.revise(e,t);else if(this.ledger.
isParticipation(t))await this.#s(t);else return t.revises?.redacted&&await this.revisions.redactCopies(e,t),!0;return!1}async#r(e){
let{source:t={}}=e,i=this.ledger.change(t.timeline),r=!!e.revises?.redacted,n=Math.max(1,u(t))-1;if(t.gone){if(!i||u(t)<
i.floor)return;Ve(i,u(t)),i.left||te(i);return}if(!i&&r)return;i??=await this.ledger.create(t.timeline,n),i.left&&!r&&this.
resets.readmit(i),i.refused=!1,await this.placeJoined(i,n),await this.raiseFloor(i,h(this.link.ahead.get(i.id)?.floor_seq_id));
let o=Nd(e),{message:a}=o;if(await this.take(i,o),this.gaps.keepOvertaken(i,a),u(a)>i.complete&&!a.revises&&i.brought++,
!r)return;let d=i.doubt===T.Restored;if(d&&!i.left)return Ve(i,i.complete+1);i.complete>=u(a)&&!d||(await this.ledger.shown(
i,u(e.revises)))?.revision?.redacted||await this.revisions.revise(i,a)}async raiseFloor(e,t){if(t<=e.floor)return;await this.
restore.keepUnverified(e,t),this.ledger.emit({kind:"trimmed",timeline:e.id,from:e.floor,to:t});let i=p(1,t-1);this.ledger.
drop(e,i),Ee(e,r=>_(r.gaps,i)),e.floor=t,e.wanted=_(e.wanted,i),e.uncounted=e.overtaken=!0,e.complete<i.last&&(e.id===this.
ledger.inbox&&!e.fromNow&&this.link.setMissed(!0),e.complete=i.last,e.announced=Math.max(e.announced,i.last),e.digest="",
this.outbox.forgetSent(e),await this.drain(e))}async fill(e,t,i){let r=[];for(let[n,o]of t.entries()){let a=u(o);if(n>0&&
(i=u(t[n-1])===a-1?t[n-1].digest:""),!(I(e)||!k(e.wanted,a)||k(e.intervals,a)||this.holes.wasRevised(e,a))){if(!await this.
ledger.fitsBetween(e,o,i)){this.ledger.damaged(e,a);break}await this.ledger.put(e,o),a===e.complete&&(e.digest=o.digest??
""),this.outbox.anchor(e,o),r=P(r,p(a,a))}}for(let n of r)this.ledger.emit({kind:"loaded",timeline:e.id,from:n.first,to:n.
last})}async#s(e){let{timeline:t="",event:i,lifetime:r}=e.attributes??{};if(!Sa(t)||this.ledger.isFeed(t))return;this.link.
resync();let n=this.ledger.change(t),o=C(e.server_time);if((i==="removed"||i==="joined"&&n?.left)&&this.outbox.endLeaves(
t,o),i==="joined"){this.ledger.setQuit(t,!1),await this.#o(i,e,n);let a=this.ledger.timelines.get(t);a.dialog={...a.dialog,
joinedMillis:Math.max(a.dialog?.joinedMillis??0,o)}}else if(i==="changed")await this.#o(i,e,n);else if(i==="removed"){if(n?.
left||this.ledger.emit({kind:"left",timeline:t}),!n)return;await this.depart(n),n.leftAt=u(e),ld(n,e.attributes),(r||this.
ledger.account.terms)&&Ao(n,r),await this.#n(n,e)}else if(i==="retention")n?.left&&Ao(n,r);else if(i==="cleared")n&&await this.#n(
n,e);else if(i==="deleted"){if((!n||n.complete===0&&!n.left)&&this.ledger.emit({kind:"deleted",timeline:t,from:0}),!n)return;
await this.resets.vanished(n,n.announced),await this.depart(n)}}async#n(e,{attributes:t={}}){let i=fs(t.hidden_before_seq_id);
i>(e.hiddenAt??0)&&(e.hiddenAt=i),await this.raiseFloor(e,Math.max(i,fs(t.floor_seq_id)))}async#o(e,t,i){let{timeline:r="",
role:n,first_seq_id:o}=t.attributes??{},a=Math.max(1,fs(o));i||(i=await this.ledger.create(r,a-1),i.floor=a,i.joinedMillis=
C(t.server_time)),this.resets.readmit(i),i.role=n,i.listed=!0,i.returned=!1,this.ledger.emit({kind:e,timeline:r,role:i.role,
to:a}),await this.raiseFloor(i,a)}async placeJoined(e,t){e.joinedMillis&&(e.joinedMillis=void 0,await this.jump(e,t))}async depart(e){
e.doubt===T.Suspected&&(e.doubt=T.NoDoubt),e.joinedMillis=void 0,await this.drain(e),this.resets.beginTurn(e),e.left=!0,
e.leftAt=void 0,e.listed=!1,e.role=void 0,e.rewound=void 0,!this.link.hasTerms()&&!this.link.awaitsTerms()&&(e.cleared=e.
hiding=e.clearedTo=void 0),e.threads&&={...e.threads,...sd},e.unsentFollows=void 0,e.unsent=void 0,e.audience=void 0,(this.
ledger.account.missed||e.doubt===T.Restored)&&Ve(e,e.complete+1)}async takeRole(e,t){let i=Cr(t.preview?.role);if(i===e.
role)return;if(!i)return void await this.concludeRemoval(e);Object.assign(e,wt);let r=e.role?"changed":"joined";e.role=i,
(this.ledger.account.missed||e.returned)&&this.ledger.emit({kind:r,timeline:e.id,role:i,to:h(t.first_seq_id)}),e.returned=
!1}async concludeRemoval(e){if(!e.unaccounted)return!1;this.ledger.emit({kind:"left",timeline:e.id});let{rewound:t,cleared:i,
hiding:r,unsent:n}=e;return await this.depart(e),Object.assign(e,{rewound:t,cleared:i,hiding:r,unsent:n}),!0}async jump(e,t,i=""){
t>e.complete&&(e.complete=t,e.delivered=t,e.consumed=t,e.announced=Math.max(e.announced,t),e.counted=Math.max(e.counted,
t),e.digest=i,this.outbox.forgetSent(e)),await this.drain(e)}async dropUnreached(e){let t=(e.unreached??0)>e.complete;e.
left&&t&&xr(e)&&(e.dropped=!0,await this.raiseFloor(e,Math.max(e.complete,u(e.newest))+1)),(e.left||!t)&&(e.unreached=void 0)}takeMutes(e){
if(!this.link.dialogs)for(let[t,i]of new Map(e.map(r=>[this.ledger.mutedBy(r),r])))t&&ui(i).muted!==!!t.dialog?.muted&&(this.
ledger.change(t.id).dialog=me(t.dialog,ui(i)))}};var Vu=200,Fo=100,zu=1e4,Ku=s=>s==="ARCHIVE_UNAVAILABLE"||s==="ARCHIVE_DAMAGED",gn=class{constructor(e,t,i,r,n){this.ledger=
e;this.index=t;this.link=i;this.outbox=r;this.stream=n}ledger;index;link;outbox;stream;pullPages(e){if(!this.link.hasTags()||
this.ledger.isFeed(e.id))for(let t of e.views.pages.splice(0))kt(e,t)}askViews(e){for(let t of e){let{pages:i,retryAt:r,
wished:n,countAt:o}=t.views;this.ledger.now>=r&&(t.views.postponed=[]);for(let a of i){if(!t.views.postponed.includes(rs(
a)))return this.#t(t,a);this.ledger.wakeAt(r)}if(hi(n)){if(this.ledger.now>=o)return this.#r(t);this.ledger.wakeAt(o)}}}#e(e,t,i){
let{turn:r,complete:n}=e;this.link.ask("select",t,async o=>{let a=o.problem,d=h((o.read?.timeline??o.count_tags)?.last_seq_id);
e.turn!==r||I(this.ledger.change(e.id))||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e)||($e(a)?this.
link.tagsAt=this.ledger.now+6e4:(a?a.title==="TIMELINE_NOT_FOUND":d<n)?te(e):!a||t.read&&Ku(a.title)?await i(o):e.refused=
this.link.failedFor(e,a))})}#t(e,t){let i={timeline:e.id,reader:this.ledger.config.user,...t.forward?{from_seq_id:String(
t.first)}:{before_seq_id:String(t.last+1)},limit:Math.min(t.last+1-t.first,Eo),with_summaries:!0,with_previous_digests:!0,
without_reactions:!t.tag,without_replies:t.withoutReplies,tags:t.tag?[t.tag]:[],without_expired:this.link.hasTerms()||void 0};
e.views.unrevised=[t.forward?p(t.first,e.complete):p(1,t.last)],e.views.replied=[],e.views.asking=fe(e.views.unrevised),
this.ledger.stats.pulls++,this.#e(e,{read:i},async r=>{if(e.views.pages=[],!r.problem)return this.#i(e,t,r.read??{});e.views.
postponed.push(rs(t)),e.views.retryAt=this.ledger.now+zu})}async#i(e,t,i){let{timeline:r,messages:n=[]}=i;await this.stream.
raiseFloor(e,Math.max(h(r?.first_seq_id),h(i.floor_seq_id)));let o=h(i.next_seq_id),a=t.forward&&o?p(o):p(1,o),d=_(_(e.views.
unrevised,p(1,e.floor-1)),a),l=[];for(let[m,b]of n.entries()){let v=u(b),M=i.previous_digests?.[m];if(k(d,v)&&!k(e.intervals,
v)){if(!M||!await this.ledger.fitsBetween(e,b,M)){this.ledger.damaged(e,v);break}await this.ledger.put(e,b),this.outbox.
anchor(e,b),l=P(l,R(v)),v===e.complete&&(e.digest=b.digest??"")}d=_(d,R(v))}for(let m of l)this.ledger.emit({kind:"loade\
d",timeline:e.id,from:m.first,to:m.last});if(I(e))return;h(r?.last_seq_id)===e.complete&&(e.digest||=r?.digest??""),d=e.
views.replied.reduce(_,d);let c=ee(e,t);d.length>0&&this.index.storeSelection(e,{...c,gaps:d.reduce(P,c.gaps)}),await this.
index.takeSummaries(e,n.map(u),i.summaries??[],h(r?.last_seq_id))}async takeReacted({timeline:e,last_seq_id:t,summaries:i=[],
incomplete:r}){let n=this.ledger.known(e);if(!n)return;let o=h(t),{asking:a,reacted:d,toldTo:l}=n.views,c=I(n)||o<Math.max(
d,l);n.views.toldTo=Math.max(l,o),r&&(et(n),n.untold=P(n.untold,p(n.complete+1,o)));let m=this.outbox.operations.filter(
b=>b.timeline===n.id&&!b.reason);for(let b of i){let v=u(b);v>n.complete?n.untold=P(n.untold,R(v)):c||m.some(M=>F(M)?.target===
v)?et(n,R(v)):(a.summaries=_(a.summaries,R(v)),await this.index.takeReactions(n,b,o))}}#r(e){let{wished:t}=e.views,i=[...t.
tags].slice(0,Fo),r=[];for(let o of t.summaries)for(let a=o.first;a<=o.last&&r.length<Fo;a++)r.push(a);r.length<Fo&&(e.views.
countAt=this.ledger.now+Vu),e.views.asking=fe(t.summaries,i);let n={timeline:e.id,reader:this.ledger.config.user,tags:i,
seq_ids:r.map(String)};this.#e(e,{count_tags:n},async({count_tags:o={}})=>{await this.index.takeSummaries(e,r,o.summaries??
[],h(o.last_seq_id));for(let a of o.counts??[])this.index.storeSelection(e,{...ee(e,a),count:bs(a)}),e.views.wished.tags.
delete(a.tag);for(let a of e.views.asking.tags)e.views.fresh.tags.add(a)})}};var Bd=256,Ju=16,Qu={messages:[],void:[],reactions:[],pages:[],more:!1},bn=class{constructor(e,t,i,r,n){this.ledger=e;this.
index=t;this.link=i;this.blocks=r;this.outbox=n}ledger;index;link;blocks;outbox;async viewOf(e,t){let[i,...r]=await this.
windowOf(e,t),n=await this.#e(e,t,i),o=await this.#o(e,t,i),a=n?fe():o;return r.length===0&&!hi(a)?[i]:[i,()=>{let{wished:l}=e.
views;for(let c of r)this.ledger.change(e.id).views.pages.push(c);l.summaries=a.summaries.reduce(P,l.summaries);for(let c of a.
tags)l.tags.add(c);this.ledger.pending.add(e)}]}async windowOf(e,t){let{around:i=0}=t,r=Math.max($(e),Ce(t.tag)+1),n=Math.
min(i||t.last||e.complete,e.complete),o=await this.#t(e,t,p(r,n)),a=i?await this.#i(e,t,p(Math.max(r,n+1),e.complete)):Qu,
d=[...o.pages,...a.pages],l=[...o.messages,...a.messages],c=Math.min(i,e.announced)>e.complete&&!e.left,m=this.outbox.operations.
filter(D=>D.timeline===e.id&&Qs(t,D)&&!(a.more&&D.kind==="append")),b=l.filter(D=>this.blocks.has(D.sender)).map(u),v={timeline:e.
saved,messages:l,pending:m.map(D=>({...D})),loading:d.length>0||c,older:o.more,...i>0&&{newer:a.more},...b.length>0&&{blocked:b}};
this.link.hasTags()&&(e.views.void=[...o.reactions,...a.reactions].reduce(P,e.views.void));let M=Yu(e,a.void.reduce(P,o.
void));M>0&&d.length===0&&this.#r(e)&&this.link.hasTerms()&&d.push({...t,...p(Math.max(r,M-Bd),M)});let j=!!e.withheld.until&&
this.ledger.isFeed(e.id);return[v,...d.filter(D=>!j&&!Xu(e,D))]}async#e(e,t,i){if(!(!t.last&&!t.around&&!t.tag)||i.messages.
length>0||!(i.loading||e.left)||this.ledger.isFeed(e.id))return!1;for(let{last:n}of e.intervals.slice(-Ju).reverse()){let[
o]=await this.windowOf(e,{...t,last:n});if(o.messages.length!==0)return Object.assign(i,o,{loading:i.loading}),!0}return!1}async#t(e,t,i){
let r=await this.index.readBack(e,t,i,Math.max(0,t.count),this.#s(e,t)),{next:n}=r,o=r.lacks>0&&n>=i.first&&!e.left,a=o?
Math.max(i.first,n+1-this.#n(r)):n+1,d=a>i.first&&(!e.left||!!k(e.intervals,a-1));return{...r,more:d,pages:o?[{...t,...p(
a,n)}]:[]}}async#i(e,t,i){let r=await this.index.readForward(e,t,i,Math.max(0,t.after??0),this.#s(e,t)),{next:n}=r,o=n<=
i.last&&(!e.left||!!k(e.intervals,n)),a=r.lacks>0&&o&&!e.left,d=Math.min(i.last,n-1+this.#n(r));return{...r,more:o,pages:a?
[{...t,...p(n,d),forward:!0}]:[]}}#r(e){return this.link.hasTags()&&!e.left&&!e.refused&&!this.ledger.isFeed(e.id)}#s(e,t){
return t.tag&&this.#r(e)?Bd:1/0}#n({lacks:e,passed:t,uncounted:i}){return Math.max(e,this.link.hasTags()?i:t)}async#o(e,{
tag:t,last:i},r){if(this.ledger.isFeed(e.id)||e.complete===0)return fe();let{fresh:n,wished:o}=e.views,a=await this.#a(e,
r,!!t);if(t&&(r.tagged=await this.index.shownCount(e,t,ee(e,{tag:t}).count),!i&&!r.loading&&!r.older&&!r.newer&&(r.tagged.
count=r.messages.filter(c=>!c.revision?.redacted).length)),e.left)return fe();let d=t&&!n.tags.has(t)?[t]:[];return r.counting=
a.length+d.length>0,fe(a.filter(l=>!yo(o.summaries,l)),d.filter(l=>!o.tags.has(l)))}async#a(e,t,i){let r=t.messages.map(
u),n=i||r.length===0?r.map(R):[p(r[0],r.at(-1))],o=new Map;for(let l of n)for(let c of await this.index.readSummaries(e,
l))o.set(c.seq,c);for(let l of this.outbox.operations){let c=l.timeline===e.id&&!l.reason&&!l.adrift&&F(l);if(!c)continue;
let m=o.get(c.target)??$r(c.target);o.set(m.seq,m),(l.state!=="sent"||l.seqId>m.at)&&qo(m,c)}let{fresh:a}=e.views,d=[];t.
summaries={};for(let l of t.messages){let{seq:c,replies:m,reactions:b,following:v}=o.get(u(l))??$r(u(l));k(a.summaries,c)&&
(m.count===0&&!e.threads||k(a.replies,c))||(d=P(d,R(c)));let j=l.revision?.redacted?[]:b,D=e.threads&&!e.left&&(Ft(e,c)??
v);j.length+m.count===0&&!D||(t.summaries[c]={reactions:j,replies:await this.index.shownCount(e,ce(c),m)},D&&(t.summaries[c].
following=!0))}return d}};function Yu(s,e){let t=s.unsummed?.reduce(_,e)??e;return s.views.void=t.reduce(P,s.views.void),
t.reduce(_,e).at(-1)?.last??0}function Xu(s,e){let t=i=>i.first===e.first&&i.last===e.last&&i.forward===e.forward;return s.
views.pages.some(i=>Dt(i,e)&&t(i))?!0:!k(s.intervals,rs(e))&&yo(s.wanted.reduce(P,s.intervals),e)}function Wd(s){let e=new Hr(s),t=new Gr(s),i=new pr(s,t),r=new Qr(s),n=new Xr(s,t,r),o=new rn(s,t,r,n),a=new sn(s,r),d=new Rr(
s,t,i,r),l=new jr(s,e),c=new Ir(s,r,l),m=new hn(s,t),b=new fn(s,t,l,m),v=new mn(s,t,r,n,a,m),M=new un(s,e,t),j=new pn(s,
e,t,r,a,m,M,b,v),D=new cn(s,t,r,M,j),be=new Nr(s,t),K=new Fr(s,t),Q=new Wr(s,t,be),de=new Br(s,t,m,v,j,D,K),Se=new nn(s,
t,a,m,v,j),ve=new Vr(s,t,j),Re=new Kr(s,t,ve),Fe=new Jr(s,e,t),Ke=new Dr(s,e,t,r),le=new Lr(s,t,r,a,v,j,ve),Ne=new qr(s,
t,v,j,ve,le),St=new Er(s,t,i,r,v,le,Ne),z=new on(s,t,r,St),dt=new gn(s,e,t,r,j),Ht=new bn(s,e,t,i,r),Ni=new ln(s,t);return{
ledger:s,link:t,outbox:r,audiences:n,sender:o,expiry:c,holes:m,resets:v,stream:j,subscriptions:Q,pulls:de,repair:Se,marks:ve,
reports:Re,tagMarks:Fe,cursors:le,fallback:Ne,dialogs:St,settings:z,pages:dt,views:Ht,blocks:i,threads:Ke,copies:d,space:Ni,
catchUps:D,channels:be,allowances:K}}async function Hd(s,e){await s.link.takeAnswer(e);let t=s.sender.takeEchoed();t&&await s.stream.takePushed({messages:[t]})}
async function $d(s,e){let t=e.head??e.caught_up??e.trimmed;if(e.messages)await s.stream.takePushed(e.messages);else if(e.
confirmed)s.reports.takeConfirmation(h(e.confirmed));else if(e.report_failed)s.reports.takeFailure(e.report_failed);else if(t){
let i=s.ledger.known(t.timeline);if(!i)return;e.head?s.stream.head(i,u(t)):e.caught_up?await s.stream.caughtUp(i,u(t)):await s.
stream.raiseFloor(i,u(t))}else if(e.ended){let i=s.ledger.known(e.ended.metadata?.timeline);i&&s.subscriptions.ended(i,e.
ended)}else if(e.receipt)await s.marks.takeReceipt(e);else if(e.receipts)for(let i of e.receipts.receipts??[])await s.marks.
takeReceipt({receipt:i});else e.reacted?await s.pages.takeReacted(e.reacted):e.dialogs_changed?s.dialogs.takeDialogsChanged(
e.dialogs_changed):(e.signal?!s.blocks.has(e.signal.sender):e.presence??e.receipt_counts)&&s.ledger.emit({kind:"news",frame:e})}var Gd=16,Zu=4096,Vd=s=>we(s).replace(/\+/g,"-").replace(/\//g,"_").replace(/=/g,"");async function zd(s,e){if(e.kind===
"recall"||e.attributes?.[es]!==void 0)return e;s.account.saltKey||(s.account.saltKey=Vd(Es(Gd)),s.storeAccount());let t=await zt(
X(`${s.account.saltKey}
${e.timeline}
${e.id}`)),i={...e.attributes,[es]:Vd(t.subarray(0,Gd))};return X(Object.entries(i).flat().join("")).length>Zu?e:{...e,attributes:i}}function Kd(s){let e=[...s.ledger.timelines.values()].filter(n=>!n.left&&!n.refused),t=s.outbox.operations.some(n=>!n.reason&&
n.state!=="sent"&&!n.adrift),i=n=>!n.refused&&!n.unackable&&!!n.left&&s.marks.clearsByUpdate(n),r=[...s.ledger.timelines.
values()].some(i);return{listLoaded:!!(s.ledger.account.listed||s.ledger.account.token),caughtUp:s.link.up&&s.link.hasWholeInbox()&&
s.dialogs.isCurrent()&&!e.some(eh),sent:!t&&!(s.link.hasTerms()&&(r||s.blocks.hasUnsent()))&&!e.some(n=>th(s,n))}}function eh(s){
return s.priority>y.Background&&!s.listed&&!s.unfollowable&&!s.heard||s.doubt!==T.NoDoubt||!!s.joinedMillis||s.announced>
s.complete&&!s.fromNow}function th({link:s},e){let t=s.dialogs&&e.unsent||s.hasTags()&&e.unsentTags||s.hasTerms()&&e.unsentFollows;
return qe(e)||!!e.hiding&&!e.unackable||!!t&&!e.unsettable}var ih=32;function Jd(s){let e=new Map,t=[...s.ledger.pending].sort((i,r)=>r.priority-i.priority||H(i.id,r.id));s.allowances.
allot(t),s.channels.choose(t);for(let i of t){let r=s.channels.has(i),n=i.announced>i.complete&&s.allowances.awaitsList(
i)||s.holes.holds(i),o=s.dialogs.holdsInbox(i),a=n||o||r&&!i.subscribed,d=(v,M)=>{!M||i.refused||i.left&&v!=="clear"||(a=
!0,e.has(v)||e.set(v,[]),e.get(v).push(i))};s.pages.pullPages(i);let l=i.doubt===T.NoDoubt;d("verify",!l);let c=ad(s.ledger,
i);d(s.subscriptions.opens(i)?"open":"subscribe",l&&!c&&!o&&s.subscriptions.lacks(i)),d("unsubscribe",(i.priority===y.Background||
Ai(i))&&i.subscribed&&!r);let m=l&&(c||i.stale&&!qe(i)||!!i.joinedMillis);a||=m,d("count",m&&(!i.joinedMillis||s.link.hasWholeInbox())),
d("pull",!n&&!I(i)&&(i.announced>i.complete||xt(i).length>0)),d(s.link.v2?"report":"ack stored",s.marks.owesStored(i)||s.
reports.carriesRead(i)),a||=s.marks.holdsRead(i);let b=s.marks.clearsByUpdate(i);d("ack read",l&&!b&&qe(i)&&!s.reports.carriesRead(
i)&&!s.marks.holdsRead(i)),d("hide",l&&!b&&!i.unackable&&!!i.hiding&&!i.cleared),a||=!!i.unsent,d("update",l&&!!i.unsent&&
s.settings.mayUpdate(i)),d("ask hidden",!s.link.dialogs&&!I(i)&&!i.stale&&gd(i,s.cursors.hasPreviews())),d("audience",l&&
s.audiences.needsAudience(i)),d("select",s.link.knowsTags&&!I(i)&&(i.views.pages.length>0||hi(i.views.wished))),d("mark \
tags",s.link.knowsTags&&l&&!!i.unsentTags&&!i.unsettable),a||=!!i.unsentFollows,d("follow",l&&!!i.unsentFollows&&s.threads.
maySendFollows(i)),d("list threads",l&&!!i.threads?.partial),d("clear",b&&!i.unackable&&(l||!!i.left)),a||s.ledger.pending.
delete(i)}return e}async function Qd(s){if(s.ledger.now<s.link.pausedUntil)return s.ledger.wakeAt(s.link.pausedUntil);if(s.
copies.ask(),!s.link.greeted||s.dialogs.mayBeFlooded()){s.link.busy.has("count")||s.dialogs.greet();return}if(s.copies.unsure)
return;s.dialogs.prepare();let e=Jd(s),t=(r,n,o=r)=>e.has(o)&&!s.link.busy.has(r)&&n(e.get(o));t("subscribe",r=>s.subscriptions.
subscribe(r)),s.subscriptions.open(e.get("open"),e.get("unsubscribe"))&&(e.delete("unsubscribe"),s.link.hasTags()&&t("se\
lect",r=>s.pages.askViews(r))),s.link.busy.has("unsubscribe")||s.subscriptions.unsubscribe(e.get("unsubscribe")?.[0]),t(
"count",r=>s.cursors.askCursors(r)),await t("verify",r=>s.repair.verify(r.find(n=>n.id===s.ledger.inbox)??r[0])),await t(
"pull",r=>s.pulls.pull(r));let i=s.ledger.now>=s.link.outboxPausedUntil;s.blocks.request(i),s.sender.sendOutbox(),t("aud\
ience",([r])=>s.audiences.askAudience(r)),t("ack read",r=>s.marks.ack("ack read",r)),t("ack read",r=>s.marks.ack("hide",
r),"hide"),i&&t("ack read",r=>s.settings.updateDialogs(r),"update"),s.link.hasTags()?(i&&t("ack read",([r])=>s.tagMarks.
sendTagMarks(r),"mark tags"),i&&s.link.hasTerms()&&(t("ack read",([r])=>s.threads.sendFollows(r),"follow"),s.ledger.account.
token&&t("ack read",([r])=>s.marks.sendClear(r),"clear")),t("select",r=>s.pages.askViews(r))):(e.has("select")||e.has("m\
ark tags"))&&s.ledger.wakeAt(s.link.tagsAt),t("count",r=>s.fallback.askHidden(r.slice(0,gs)),"ask hidden"),t("ack stored",
r=>s.marks.isAckDue()&&s.marks.ack("ack stored",r)),s.link.live&&!s.link.busy.has("count")&&s.dialogs.mayList()&&s.dialogs.
list(),s.link.hasTerms()&&t("count",([r])=>s.threads.listThreads(r),"list threads"),s.link.v2&&s.reports.report(e.get("r\
eport"))}function Yd(s){if(s.copies.ask(),s.dialogs.greet(),s.copies.unsure||!s.ledger.out.frames[0].sync_dialogs&&s.ledger.
account.history)return;let e=Jd(s),t=e.get("subscribe")?.filter(i=>i.fromNow||!Me(s.ledger,i));t?.length&&s.subscriptions.
subscribe(t.slice(0,ih)),s.subscriptions.open(e.get("open")),s.pages.askViews(e.get("select")??[])}var No=(s,e)=>Object.prototype.toString.call(e)===`[object ${s}]`,vn=s=>typeof s=="string",kn=s=>typeof s=="function",Ie=[
"a string",vn],rt=["true or false",s=>typeof s=="boolean"],oe=["a number, and not negative",s=>typeof s=="number"&&s>=0],
yn=["a function",kn],wn={type:Ie,payload:["a string or a Uint8Array",s=>vn(s)||No("Uint8Array",s)],attributes:["a plain \
object of strings",s=>No("Object",s)&&Object.values(s).every(vn)],silent:rt,timerSeconds:oe,tags:["an array of strings",
s=>Array.isArray(s)&&s.every(vn)]},Xd={...wn,kind:Ie,timeline:Ie,id:Ie,target:oe,clientTime:Ie,expectedRevision:oe},sh={
muted:rt,mutedUntilMillis:oe,pinned:rt,markedUnread:rt,attributes:wn.attributes,notificationLevel:[zi.join(" or "),s=>zi.
includes(s)]},rh={tag:Ie,withoutReplies:rt,last:oe,count:oe,around:oe,after:oe},nh={first:oe,last:oe},Zd={user:Ie,device:Ie,
conversations:Ie,maxAttempts:oe,maxAgeMillis:oe,maxBehind:oe,migrations:["an array of functions",s=>Array.isArray(s)&&s.
every(kn)],overwritingEdits:rt,withoutPushes:rt,dial:yn,token:yn,appVersion:Ie,onEvent:yn,adoptCopy:rt,maxStoreBytes:oe,
offline:rt};function nt(s,e,t,i=[]){w(No("Object",e),s,"must be an object");let r=e,n=Object.keys(t);for(let o of Object.
keys(r))w(n.includes(o),o,`is no field of ${s}, which has ${n.join(", ")}`);for(let[o,[a,d]]of Object.entries(t)){let l=r[o]===
void 0||r[o]===null;w(l?!i.includes(o):d(r[o]),o,"must be "+a)}}var xn=s=>nt("the content",s,Xd);function el(s){nt("the \
submission",s,Xd,["kind","timeline"])}function ks(s,e){nt("the update",s,sh,e)}function tl(s){if(nt("the view",s,rh,["co\
unt"]),V("last",s.last??0),V("count",s.count),V("around",s.around??0),V("after",s.after??0),w(!s.around||!s.last,"around",
"must not go with last"),!s.tag)return;Ct("tag",[s.tag]);let e=!Jt(s.tag)&&!s.withoutReplies;w(e,"tag","must not be that\
 of a reaction, or go with withoutReplies")}var Bo=s=>nt("the interval",s,nh,["first","last"]);function il(s){nt("the op\
tions",s,{...Zd,store:["a Store",t=>["scan","commit"].every(i=>kn(Object(t)[i]))]},["user","device","dial","store"])}function sl(s){
nt("the options",s,{...Zd,name:Ie,store:yn},["user","device","dial"])}function rl(s){nt("the options",s,{timeoutMillis:oe,
signal:["an AbortSignal",t=>kn(Object(t).addEventListener)]})}function Tn(s,e){nt("the watch",{presence:s,receipts:e},{presence:wn.
tags,receipts:wn.tags},["presence","receipts"]),s.forEach(Ji),e.forEach(We),w(!e.some(t=>t.startsWith("presence/")),"rec\
eipts","must not begin with presence/")}var xs=Symbol("spread");var Ei=class s{failed;#e;constructor(e){this.#e=e}static async open(e,t){Ra(t);let i=`${t.user}#${t.device}`,r=await La(
e,i,t.migrations??[],t.adoptCopy),n=Wd(new Mr(t,e,r));return await n.ledger.load(),await n.outbox.load(),await n.blocks.
load(),n.copies.load(),new s(n)}[xs](){return this.#e.link.spread(),this}get inbox(){return this.#e.ledger.inbox}get clockOffset(){
return this.#e.ledger.account.offsetMillis??0}isFeed(e){return this.#e.ledger.isFeed(e)}isMessage(e){return this.#e.ledger.
isMessage(e)}stats(){return{...this.#e.ledger.stats}}timeline(e){return this.#e.ledger.timelines.get(e)?.saved}timelines(){
return Array.from(this.#e.ledger.timelines.values(),t=>t.saved).sort((t,i)=>+!t.pinned-+!i.pinned||i.activityMillis-t.activityMillis||
H(t.id,i.id))}blocks(){return this.#e.blocks.users()}outbox(){return this.#e.outbox.operations.map(e=>({...e}))}messages(e,t=p(
1)){let i=this.#e.ledger.timelines.get(e);return this.#r(async()=>i?this.#e.ledger.read(i,t):[])}async window(e,t,i){let r=this.#e.
ledger.timelines.get(e)??Mi(xe(e),xe(e)),[n,o]=await this.#r(()=>this.#e.views.windowOf(r,{last:t,count:i}));return o?[n,
p(o.first,o.last)]:[n]}async view(e,t,i){let r=this.#e.ledger.timelines.get(t)??Mi(xe(t),xe(t)),[n,o]=await this.#r(()=>this.#e.
views.viewOf(r,i));return this.#e.space.keepWindow(i,n),[n,o&&await this.#s(e,o)]}setClockOffset(e,t){return this.#s(e,i=>i.
expiry.setClockOffset(t))}clockWasSetBack(e){this.#e.ledger.setBack=e}mayHaveExpired(e){return this.#e.expiry.isDue(e)}tick(e){
return this.#s(e,()=>{})}connected(e){return this.welcomed(e,{})}welcomed(e,t){return this.#s(e,i=>nl(i,t,!1))}hello(e){
let t=this.#e.link.v2&&!this.#e.link.answered,i={knows_dialogs:!0,knows_tags:!0,knows_withheld:!0,knows_terms:!0};return this.#s(
e,r=>nl(r,i,!0),r=>{Yd(r),!t&&!r.copies.unsure&&r.sender.sendWithHello()})}flush(e,t){return this.#s(e,i=>i.reports.flush(
t))}awaitsConfirmation(){return this.#e.reports.awaitsConfirmation()}disconnected(e){return this.#s(e,ol)}receive(e,...t){
return this.#s(e,async i=>{if(i.link.up)for(let r of t)await(h(r.id)===0?$d(i,r):Hd(i,r))})}async follow(e,t,i){We(t);let r=Object.
values(y).includes(i)&&t!==this.inbox;return w(r,"priority","must be 0 to 2, and not be given for the inbox"),this.#s(e,
async n=>{let o=n.ledger.change(t)??await n.ledger.create(t,0);i===y.OnScreen&&o.priority!==i&&!n.ledger.isSynced(o)&&(o.
stale=!0,o.unseen=!0),o.probed&&=o.priority>y.Background||n.ledger.isSynced(o),o.priority=i,o.refused=o.unfollowable=!1})}async load(e,t,{
first:i,last:r}){return V("first",i),V("last",r),this.#t(e,t,n=>{kt(n,p(i,r)),this.#e.space.keepLoaded(n,p(i,r))})}async markRead(e,t,i){
return V("seq",i),this.#s(e,r=>r.marks.markRead(t,i))}async markMainRead(e,t,i){return V("seq",i),this.#s(e,r=>r.marks.markMainRead(
t,i))}async setFollowing(e,t,i,r){let n=this.timeline(t);return w(!!n?.threads&&!n.left,"timeline","must be a conversati\
on of the user with collapsed threads"),V("root",i),w(i>0&&i<=n.announced,"root","must be the SeqId of a message"),this.#t(
e,t,o=>Lo(o,i,r))}async setBlocked(e,t,i){return this.#e.blocks.check(t,i),this.#s(e,r=>r.blocks.set(t,i))}async markTagRead(e,t,i,r){
return Ct("tag",[i]),V("seq",r),this.#s(e,n=>n.tagMarks.markTagRead(t,i,r))}async markUnread(e,t,i){return V("seq",i),w(
i>0,"seq","must be the SeqId of the first message that is unread again"),this.#t(e,t,r=>Td(r,i))}async updateDialog(e,t,i){
ks(i);let r=this.#e.settings.unsentAfter(t,i);return this.#t(e,t,n=>{n.unsent=r,gi(n,{settings:Ut({},i)})})}clear(e,t){return this.#i(
e,t,i=>this.#e.marks.clear(i,!1))}hide(e,t){return this.#i(e,t,i=>this.#e.marks.clear(i,!0))}forget(e,t){return this.#i(
e,t,i=>this.#e.resets.forget(i))}async evict(e,t){let i=this.#e.ledger.timelines.get(t),r=i?this.#e.space.objection(i):"";
return w(!r,"timeline",r),this.#t(e,t,n=>this.#e.space.evict(n))}usage(){return this.#r(()=>this.#e.space.usage())}keepUnconsumed(e){
this.#e.space.consumed.add(e)}progress(){return Kd(this.#e)}markConsumed(e,t,i,r){return this.#t(e,t,n=>{n.consumed===i&&
(n.consumed=Math.min(r,n.complete))})}async submit(e,t,{salted:i=!1}={}){if(Pa(t),this.#e.outbox.operation(t.timeline,t.
id))throw new x("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.stringify(t.id)} already`);return this.#s(e,async r=>{let n=r.
ledger.timelines.get(t.timeline)??await r.ledger.create(t.timeline,0);r.settings.replaceMute(t);let o=t.kind==="append"?
E(t):0;Ft(n,o)===!1&&Lo(r.ledger.change(n.id),o,!0);let a=await r.outbox.prepare(n,t);r.outbox.enqueue(i&&t.kind!=="leav\
e"?await zd(r.ledger,a):a)})}retry(e,t,i){return this.#s(e,r=>r.outbox.retry(t,i))}discard(e,t,i){return this.#s(e,r=>{let n=r.
outbox.operation(t,i);n&&n.state!=="sending"&&r.outbox.remove(n)})}#t(e,t,i){return this.#s(e,r=>{let n=r.ledger.change(
t);return n&&i(n)})}async#i(e,t,i){return w(!this.isFeed(t),"timeline","must not be one that the device always follows"),
this.#t(e,t,i)}async#r(e){if(this.failed)throw this.failed;try{return await e()}catch(t){throw this.failed=J(t,"STORE")}}#s(e,t,i=Qd){
let r=this.#e;return this.#r(async()=>{r.ledger.begin(e);let n=r.copies.adopt();n&&r.resets.forget(n),await t(r),await r.
stream.release(),await r.dialogs.review(),await r.expiry.reviewLifetimes(),await r.space.review(),r.outbox.takeMuteChange()&&
r.settings.outdate(),r.settings.reviewMutes();for(let o of[...r.ledger.touched].sort((a,d)=>H(a.id,d.id)))await oh(r,o);
return r.outbox.expire(),r.outbox.takeMuteChange()&&r.settings.outdate(),r.settings.wake(),r.link.up&&await i(r),r.link.
fence(),r.ledger.commit()})}};async function Wo(s,e,t){s.ledger.timelines.has(e)||((await s.ledger.create(e,0)).fromNow=
t),s.ledger.timelines.get(e).priority===y.Background&&(s.ledger.change(e).priority=y.Followed)}async function oh(s,e){if((s.
ledger.timelines.get(e.id)??e)!==e||(s.ledger.out.changed.push(e.id),!s.ledger.timelines.has(e.id)))return;await s.catchUps.
skipBlindly(e),await s.stream.dropUnreached(e),s.ledger.storePreview(e),e.floor!==e.saved?.floor&&vt(e),await od(s.ledger,
e),await s.threads.settleThreads(e),e.newestBlocked=s.blocks.has(e.newest?.sender)||void 0,e.left&&s.resets.settleLeft(e),
e.stale&&=!s.ledger.isFeed(e.id),!e.saved&&s.ledger.account.forgotten?.includes(e.id)&&(s.link.setForgotten(e.id,!1),s.link.
relist()),s.settings.settleDialog(e);let t=e.saved?.unread??0;e.unread!==t&&s.ledger.emit({kind:"unread",timeline:e.id,from:t,
to:e.unread}),s.holes.settle(e),await Ed(s.ledger.store,e,s.ledger.writtenIn(e)),s.ledger.save(e),s.ledger.pending.add(e)}
async function nl(s,e,t){ol(s),s.link.connect(e,t),s.subscriptions.reset(),s.channels.reset(),s.marks.reset(),s.reports.
reset(),await Wo(s,s.ledger.inbox,!0),s.ledger.config.withoutPushes||(await Wo(s,s.ledger.deviceInbox,!1),await Wo(s,_i,
!0));for(let i of s.ledger.timelines.values())Object.assign(i,cs),s.holes.forgetRevised(i),s.ledger.pending.add(i);s.dialogs.
beginListing()}function ol(s){s.link.up=!1,s.audiences.disconnect(),s.outbox.disconnect()}var _n=class s{constructor(e,t,i){this.options=e;this.disk=t;this.replica=i;this.#e=!!t.readOnly,this.#s()}options;disk;replica;keeper;queued=Promise.
resolve();failed;#e;#t;static async open(e){let t=new fr(e.store);return new s(e,t,await al(t,e))}take(e){let t=this.queued.
then(()=>this.failed?Promise.reject(this.failed):e());return this.queued=t.catch(()=>this.#i()),t}fail(e){this.failed||(this.
failed=e,clearTimeout(this.#t),this.keeper?.failed(e))}recover(){let e=async()=>{this.disk.readOnly&&(await this.disk.probe(),
this.disk.retry(),await this.#r())};return this.take(e).catch(()=>this.#s())}async force(e){let t=this.disk.readOnly;this.
disk.retry();try{await e(await Ei.open(this.disk,this.options))}catch(i){throw this.disk.readOnly??=t,i}finally{await this.#r()}}async#i(){
this.failed||(this.disk.readOnly&&!this.#e?await this.#r():this.replica.failed&&this.fail(this.replica.failed))}async#r(){
try{this.replica=await al(this.disk,this.options),this.#e=!!this.disk.readOnly,this.#s(),await this.keeper?.reopened()}catch(e){
this.fail(J(e,"STORE"))}}#s(){clearTimeout(this.#t),this.disk.readOnly&&!this.failed&&(this.#t=setTimeout(()=>{this.recover()},
this.disk.pause))}};async function al(s,e){try{return(await Ei.open(s,e))[xs]()}catch(t){if(!s.readOnly||(await s.store.
scan(De,De)).length===0)throw t;return(await Ei.open(s,e))[xs]()}}var ah=256,dh=1e3,qi=class s{constructor(e,t){this.options=e;this.#e=t,t.keeper={reopened:()=>this.#S(),failed:i=>this.#T(
i)},this.#n=new lr(t.disk,(i,r)=>this.#P((n,o)=>n.follow(o,i,r))),this.#r=new rr({look:i=>this.#I(i),write:i=>this.#v(i),
ended:()=>!!t.failed}),this.#i=new ur({user:e.user,status:()=>this.status,look:i=>this.#I(i),view:async(i,r)=>{let[n,o]=await this.#h.
view(this.#O(),i,r);return o&&this.#j(o),this.#s.overlaid(n)}}),this.#s=new li(e.user,{watch:i=>this.#t.watch(i),call:i=>this.#L(
i),shownChanged:()=>this.#N(),overlayChanged:i=>this.#i.notify(r=>r.of==="window"&&r.timeline===i)}),this.#t=new ir(e,{connected:i=>this.#D(
i),frame:i=>this.#K(i),watched:(i,r)=>r?this.#H({kind:"refused",timeline:"",reason:r.title}):this.#s.watching(i),measured:i=>this.#U(
i),disconnected:()=>this.#E(),statusChanged:()=>this.#q(),suspending:()=>this.#A((i,r)=>i.flush(r,!0))})}options;#e;#t;#i;#r;#s;#n;#o=new mr;#a={
listLoaded:!1,caughtUp:!1,readOnly:!1,clockOffset:0,clockError:0};#d;#l;#u;#m=new hr;#c;#f;#y=!1;#g=0;#p=0;static async open(e){
await xa();let t=await _n.open(e).catch(r=>Promise.reject(J(r,"STORE"))),i=new s(e,t);if(await t.take(()=>i.#S()).catch(
r=>t.fail(J(r,"STORE"))),t.failed)throw t.failed;return i}get#h(){return this.#e.replica}get status(){let{status:e}=this.#t;
return{...e,...this.#a,caughtUp:this.#a.caughtUp&&e.phase==="online"}}get clockOffset(){return this.#h.clockOffset}get offline(){
return!this.#t.wanted}#b={submit:e=>this.#v((t,i)=>t.submit(i,e,{salted:!0})),submitTimed:e=>this.#b.submit(e),retry:(e,t)=>this.#v(
(i,r)=>i.retry(r,e,t)),discard:(e,t)=>this.#v((i,r)=>i.discard(r,e,t)),follow:(e,t,i="")=>this.#$(()=>this.#n.apply([this.#n.
priorities.follow(i,e,t)])),followAgain:async(e,t,i)=>this.#h.timeline(e)&&this.#b.follow(e,t,i),load:(e,t)=>this.#v((i,r)=>i.
load(r,e,t)),markRead:(e,t)=>this.#v((i,r)=>i.markRead(r,e,t)),markMainRead:(e,t)=>this.#v((i,r)=>i.markMainRead(r,e,t)),
setFollowing:(e,t,i)=>this.#v((r,n)=>r.setFollowing(n,e,t,i)),setBlocked:(e,t)=>this.#v((i,r)=>i.setBlocked(r,e,t)),markUnread:(e,t)=>this.#v(
(i,r)=>i.markUnread(r,e,t)),markTagRead:(e,t,i)=>this.#v((r,n)=>r.markTagRead(n,e,t,i)),clear:e=>this.#v((t,i)=>t.clear(
i,e)),hide:e=>this.#v((t,i)=>t.hide(i,e)),updateDialog:(e,t)=>this.#v((i,r)=>i.updateDialog(r,e,t)),forget:e=>(this.#_(),
this.#v((t,i)=>(this.#n.priorities.forget(e),t.forget(i,e)))),evict:e=>this.#e.take(()=>{let t=i=>{for(let r of this.#r.
handlers.keys())i.keepUnconsumed(r);return i.evict(this.#O(),e)};return this.#e.disk.readOnly?this.#e.force(t):this.#P(t)}),
usage:()=>this.#I(e=>e.usage()),watch:async(e,t,i="")=>{let r=this.#s.watch(i,[e,t]);for(let n of r)this.#H({kind:"news",
frame:{presence:n}})},search:e=>this.#t.search(e),call:(e,t)=>t&&this.#k?this.#x(e):this.#L(e),setOnline:async e=>{if(!e)
return this.#M(()=>this.#t.setOnline(!1));this.#t.setOnline(!0),this.#e.disk.readOnly&&await this.#e.recover()},stats:async()=>this.#h.
stats(),messages:(e,t)=>this.#I(()=>this.#h.messages(e,t)).then(i=>i.filter(r=>this.#h.isMessage(r)).map(he)),logout:()=>this.
close().then(()=>ti(this.options.store))};run(e,...t){return this.#c?this.#c.then(()=>this.run(e,...t)):this.#b[e](...t)}observe(e,t,i){
if(dr(e))return Bi(()=>this.#s.observe(e,t),i);if(e.of!=="synced")return this.#i.add(e,t);let r={resolve:t,reject:i??ht};
return this.#F(r).catch(r.reject),this.#o.add(r)}consume(e,t){this.#r.handlers.set(e,t),this.#h.keepUnconsumed(e),this.#C(
async()=>this.#G(this.#h.timelines().map(i=>i.id)))}leave(e){this.#s.watch(e,[[],[]]),this.#C(()=>this.#n.apply(this.#n.
priorities.leave(e)))}close(e=()=>this.#w()){return this.#c?this.#c.then(()=>this.close(e)):(this.#C(async()=>this.#y=!0),
this.#M(e))}abandon(){let e=this.#w();return this.#t.setOnline(!1),e}#w(){return this.#e.take(async()=>this.#e.fail(ye())).
catch(Ts)}async#M(e){if(!this.#k)return e();let t=new Promise(i=>{let r=setTimeout(i,dh);this.#A((n,o)=>(this.#f=()=>{clearTimeout(
r),i()},n.flush(o,!0)))});return this.#c=t.then(e).finally(()=>this.#c=this.#f=void 0),this.#c}get#k(){let{phase:e,receiptsOnScreen:t}=this.#t.
status;return e==="online"&&!!t}#x(e){return this.#e.take(async()=>{let t=await this.#h.flush(this.#O(),!1);return this.#d?.
upgraded&&t.frames.push(e),this.#j(t),{}})}#_(){return this.#B((e,t)=>e.flush(t,!1)).then(()=>this.#m.flush(),Ts)}async#L(e){
return this.#k&&await this.#_(),this.#t.call(e).finally(()=>this.#z(e))}async#S(){await this.#n.load();let{readOnly:e}=this.#e.
disk,{listLoaded:t}=this.#h.progress();this.#t.begin(e),this.#R({listLoaded:t,readOnly:!!e,clockOffset:this.clockOffset}),
this.#r.handlers.forEach((i,r)=>this.consume(r,i)),this.#i.notify(()=>!0),this.#W(0)}#T(e){this.#W(void 0),this.#s.end(),
this.#t.fail(e)}#D(e){return this.#s.connected(e.upgraded),this.#B((t,i)=>(this.#d=e,e.upgraded?t.hello(i):t.welcomed(i,
e.welcome))).then(()=>this.#m.flush(),Ts)}#E(){this.#l=void 0,this.#f?.(),this.#s.disconnected(),this.#R({caughtUp:!1}),
this.#A((e,t)=>e.disconnected(t))}#q(){this.#i.notify(e=>e.of==="status"),this.#o.review(this.#t.status,!1)}#R(e){let t=JSON.
stringify(this.#a);JSON.stringify(Object.assign(this.#a,e))!==t&&this.#q()}#U(e){this.#C(async()=>{await this.#P((i,r)=>i.
setClockOffset(r,e.clockOffset));let{clockOffset:t}=this;this.#R({clockOffset:t,clockError:e.clockError+Math.abs(e.clockOffset-
t)})})}async#F(e){this.#t.hurry(),await this.#v((o,a)=>o.receive(a,{dialogs_changed:{}}));let t=this.#t.status.phase!=="\
online";t&&await new Promise(o=>e.connected=o);let r=this.#h.timelines().filter(o=>o.priority>y.Background&&!o.fromNow&&
!o.left).filter(o=>!t||!o.listed&&o.id!==this.#h.inbox).map(o=>o.id),n=await ko(this.options.user,r,o=>this.#t.call(o));
await this.#v((o,a)=>(e.begun=!0,o.receive(a,...n)))}async#V(e){if(this.#a.listLoaded&&this.#a.caughtUp&&this.#d?.alive&&
!this.#o.waiting)return;let{listLoaded:t,caughtUp:i,sent:r}=this.#h.progress();t&&!this.#a.listLoaded&&this.#N(),this.#R(
{listLoaded:t,caughtUp:!!this.#d?.alive&&(i||this.#a.caughtUp)}),this.#o.review(this.#t.status,i&&r),!(!e||!i||!this.#o.
waiting||this.#h.awaitsConfirmation())&&this.#j(await this.#h.flush(this.#O(),!0),!1)}#N(){let e=i=>this.#h.timeline(i)?.
priority,t=()=>new Set(this.#s.shown.all);this.#C(()=>this.#n.apply(this.#n.priorities.review(t(),e,this.#a.listLoaded)))}async#I(e){
let t=()=>this.#e.take(async()=>{if(this.#y)throw ye();return this.#h.mayHaveExpired(this.#O())&&await this.#P((i,r)=>i.
tick(r)),e(this.#h)});return t().catch(i=>this.#e.disk.readOnly?t():Promise.reject(i))}#O(){return this.#p=Math.max(this.#p,
this.#g-Date.now()),this.#h.clockWasSetBack(this.#p),this.#g=Date.now()+this.#p}async#P(e){this.#j(await e(this.#h,this.#O()))}#B(e){
return this.#e.take(()=>this.#P(e))}#v(e){return this.#$(()=>this.#P(e))}#$(e){let{disk:t}=this.#e;return this.#e.take(()=>t.
readOnly?Promise.reject(t.readOnly):e())}#C(e){this.#e.take(e).catch(Ts)}#A(e){this.#B(e).catch(Ts)}#z({update_dialogs:e,
sync_dialogs:t,update_blocks:i,ack:r}){!e&&!t&&!i&&r?.reader!==this.options.user||this.#A((n,o)=>n.receive(o,{dialogs_changed:{}}))}#K(e){
if(this.#c&&!(e.confirmed??e.report_failed??e.done))return;if(this.#s.received(e),this.#l&&this.#l.length<ah)return void this.#l.
push(e);let t=this.#l=[e];this.#A((i,r)=>(this.#l===t&&(this.#l=void 0),i.receive(r,...t)))}#j(e,t=!0){let{frames:i,events:r,
changed:n,wake:o}=e;if(this.#W(o),this.#d?.alive)for(let d of i)this.#s.sent(d);this.#m.send(this.#d,i,this.#e.queued),this.#h.
awaitsConfirmation()||this.#f?.(),this.#i.take(e,this.#h);for(let d of r)this.#H(d);this.#G(n),this.#s.shown.all.size+this.#n.
priorities.beneath.size>0&&this.#N(),(this.#d?.alive&&!this.#a.caughtUp||this.#o.waiting)&&this.#C(()=>this.#V(t))}#W(e){
if(clearTimeout(this.#u),e===void 0)return;let t=Math.min(Math.max(0,e-this.#O()),2**31-1);this.#u=setTimeout(()=>this.#A(
(i,r)=>i.tick(r)),t)}#H(e){if(this.#e.disk.readOnly)return;this.#s.take(e);let{onEvent:t}=this.options;t&&queueMicrotask(
()=>t(Na(e)))}#G(e){if(!this.#e.disk.readOnly)for(let t of e)this.#r.wake(t,this.#h.timeline(t))}};function Ts(){}var Mn=class s{inbox;settings;#e;#t;#i=new Js;constructor(e,t){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=
e,this.#t=t}static async open(e){il(e);let t=i=>qi.open({...e,offline:i});return new s(e.user,new si(await t(e.offline),
t,e.store))}async send(e,t){return xn(t),this.submit({...t,kind:"append",timeline:e})}async edit(e,t,i){return xn(i),this.
submit({...i,kind:"edit",timeline:e,target:t})}recall(e,t){return this.submit({kind:"recall",timeline:e,target:t})}react(e,t,i){
return this.#r("react",e,t,i)}unreact(e,t,i){return this.#r("unreact",e,t,i)}async#r(e,t,i,r){return V("seq",i),Ae("key",
r,64),this.send(t,{type:"reaction",tags:[`${e}/${i}/${r}`]})}leave(e){return this.submit({kind:"leave",timeline:e})}set(e,t){
return this.send(this.settings,{type:e,payload:t})}async submit(e){el(e);let t=e.id||Vt(),i=e.kind==="append"?new Date(Date.
now()+this.#t.clockOffset).toISOString():"",r=we(e.payload??""),n=lh(e);e.kind==="append"&&!(Pt in n)&&this.#i.reset(e.timeline);
let o=typeof e.timerSeconds=="number"?"submitTimed":"submit";return await this.#t.run(o,{...e,id:t,payload:r,attributes:n,
clientTime:e.clientTime||i}),t}retry(e,t){return this.#t.run("retry",e,t)}discard(e,t){return this.#t.run("discard",e,t)}async follow(e,t){
We(e);let i=Object.values(y).includes(t)&&e!==this.inbox;return w(i,"priority","must be 0 to 2, and not be given for the\
 inbox"),this.#t.run("follow",e,t)}async load(e,t){return Bo(t),this.#t.run("load",e,t)}markRead(e,t){return this.#t.run(
"markRead",e,t)}markMainRead(e,t){return this.#t.run("markMainRead",e,t)}followThread(e,t){return this.#t.run("setFollow\
ing",e,t,!0)}leaveThread(e,t){return this.#t.run("setFollowing",e,t,!1)}block(e){return this.#t.run("setBlocked",e,!0)}unblock(e){
return this.#t.run("setBlocked",e,!1)}markTagRead(e,t,i){return this.#t.run("markTagRead",e,t,i)}markUnread(e,t){return this.#t.
run("markUnread",e,t)}async updateDialog(e,t){return ks(t),this.#t.run("updateDialog",e,{...t,attributes:{...t.attributes}})}mute(e,t){
return this.#s(e,{muted:t})}muteUntil(e,t){return this.#s(e,{muted:t!==0,mutedUntilMillis:t})}setNotificationLevel(e,t,i=0){
let r=t!=="everything";return this.#s(e,{muted:r,notificationLevel:t,mutedUntilMillis:i})}pin(e,t){return this.#s(e,{pinned:t})}setMarkedUnread(e,t){
return this.#s(e,{markedUnread:t})}setDialogAttributes(e,t){return this.#s(e,{attributes:t})}async#s(e,t){return ks(t,Object.
keys(t)),this.updateDialog(e,t)}clear(e){return this.#t.run("clear",e)}hide(e){return this.#t.run("hide",e)}forget(e){return this.#t.
run("forget",e)}async evict(e){return We(e),this.#t.run("evict",e)}usage(){return this.#t.run("usage")}async watch(e,t){
return Tn(e,t),this.#t.run("watch",[...e],[...t])}async call(e){return mo(e),this.#t.run("call",e)}async search(e){return mo(
{search:e}),this.#t.run("search",e)}async setTyping(e,t){We(e),w(typeof t=="boolean","typing","must be true or false");let i=this.#i.
next(e,t);i&&await this.signal(e,i).catch(r=>{if(this.#i.reset(e),r.reason!=="OFFLINE")throw r})}async signal(e,t,i=""){
xn({type:t,payload:i});let r={timelines:[e],sender:this.#e,type:t,payload:we(i)};Ca(e,t,r.payload),await this.#t.run("ca\
ll",{signal:r},!0)}setOnline(e){return this.#t.run("setOnline",e)}async sync(e={}){return rl(e),Va(this.#t,e)}async suspend(){
return this.#t.suspend()}async resume(){return this.#t.resume()}stats(){return this.#t.run("stats")}async messages(e,t){
return t!==void 0&&Bo(t),this.#t.run("messages",e,t)}status(e){return this.#t.observe({of:"status"},e)}outbox(e){return this.#t.
observe({of:"outbox"},e)}timelines(e){return this.#t.observe({of:"timelines"},e)}threads(e){return this.timelines(t=>e(t.
flatMap(i=>i.unreadThreads??[]).sort((i,r)=>r.activityMillis-i.activityMillis)))}blocks(e){return this.#t.observe({of:"b\
locks"},t=>e(t.filter(i=>typeof i=="string")))}totals(e){let t=i=>e(Array.isArray(i)?jt(i):i);return this.#t.observe({of:"\
timelines",totals:!0},t)}window(e,t,i,r){return V("last",t),V("count",i),this.view(e,{last:t,count:i},r)}view(e,t,i){tl(
t);let r={...t,of:"window",timeline:e,last:t.last??0},n=o=>({...o,messages:o.messages.filter(a=>Lt(r,a)),pending:o.pending.
filter(a=>Qs(r,a))});return this.#t.observe(r,o=>i(o.summaries?o:n(o)))}presence(e,t,i){return Bi(()=>(Tn(e,[]),this.#t.
observe({of:"presence",users:[...e]},t,i)),i)}typing(e,t,i){return this.#n("typing",e,t,i)}receipts(e,t,i){let r=0,n=o=>(r++===
0||o)&&t(o??{});return this.#n("receipts",e,n,i)}show(e,t){return this.#n("shown",e,()=>{},t)}#n(e,t,i,r){return Bi(()=>(Tn(
[],[t]),w(t!==this.inbox,"timeline","must not be the inbox"),this.#t.observe({of:e,timeline:t},i,r)),r)}consume(e,t){this.#t.
consume(e,t)}close(){return this.#t.close()}logout(){return this.#t.run("logout")}};function lh({kind:s,attributes:e,silent:t,
tags:i}){let r=[...new Set(i)];Ct("tags",r);let n={...e};return(t||Jt(r[0]))&&(n[Pt]??=""),i&&(n[Qe]=r.join(`
`)),i?.length===0&&s!=="edit"&&delete n[Qe],n}function On(s){return new Promise(e=>s.aborted?e(0):s.addEventListener("abort",e))}var Sn=class{constructor(e,t,i,r){this.
name=e;this.fenced=t;this.ended=i;this.hold=r;this.#s=e+`
fenced`,this.#n=e+`
term `;let n={signal:i};i.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#o(
!0),n),globalThis.document?.addEventListener("resume",()=>this.#o(!1),n),globalThis.addEventListener?.("pagehide",o=>o.persisted&&
this.#o(!0),n),globalThis.addEventListener?.("pageshow",()=>this.#o(!1),n)}name;fenced;ended;hold;#e=new AbortController;#t=!1;#i=!1;#r=Promise.
resolve();#s;#n;run(){let e=()=>this.#a().finally(()=>this.#r);return this.fenced?navigator.locks.request(this.#s,{mode:"\
shared"},e):e()}async takeOver(e){let{held:t=[]}=await navigator.locks.query(),i=t.find(n=>n.name===this.name)?.clientId;
!(this.fenced&&t.some(n=>n.name===this.#s&&n.clientId===i))||this.#t||!e()||(this.#i=!0,this.#e.abort())}#o(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#a(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,t=this.#i?{steal:!0}:
{signal:e.signal};this.#i=!1;try{this.#t?await On(e.signal):await navigator.locks.request(this.name,t,()=>this.#d(e))}catch(i){
if(i.name!=="AbortError")throw i}finally{e.abort()}}}async#d(e){if(e.signal.aborted)return;let t=Vt(),i=navigator.locks.
request(this.#n+t,async()=>{let{held:r=[]}=await navigator.locks.query(),o=r.filter(a=>a.name.startsWith(this.#n)).map(a=>a.
name.slice(this.#n.length)).filter(a=>a!==t);e.signal.aborted||await this.hold({id:t,rivals:o,over:e.signal,end:()=>e.abort()})});
this.#r=Promise.allSettled([this.#r,i]),await Promise.race([On(e.signal),i]),this.fenced&&this.#t||await i}};var ch=5e3,Rn=class{constructor(e,t){this.host=e;this.term=t}host;term;#e=new Map;#t=[];#i;#r=Promise.resolve();async run(){
let{id:e,over:t}=this.term,i;this.#n();try{i=await this.host.openStore();let o=d=>this.#s({is:"event",from:e,event:d}),a=this.#i=
await qi.open({...this.host.options,store:i,onEvent:o});a.observe({of:"status"},({phase:d,error:l})=>{d==="failed"&&l.reason!==
"CLOSED"&&this.#o(l)}),this.host.consumers.forEach((d,l)=>a.consume(l,d)),this.#n()}catch(o){this.#o(Be(o))}await On(t),
this.host.say({is:"resigned",from:e}),await this.#i?.abandon(),i?.close?.();let r=new AbortController,n=setTimeout(()=>r.
abort(),ch);await Promise.allSettled(this.#t.map(o=>this.#u(o,r.signal,()=>{}))),clearTimeout(n)}async close(e){this.#i?
await this.#i.close(async()=>e()):e()}consume(e,t){this.#i?.consume(e,t)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==
this.term.id))switch(e.is){case"who":return this.#n(e.from);case"resigned":return this.#n();case"request":return this.#a(
e.from,e.id,e.request);case"unsubscribe":return this.#e.get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.
observations.delete(e.id)}}#s(e){this.term.over.aborted||this.host.say(e)}#n(e){let t=this.#i;this.#s({is:t?"holder":"op\
ening",from:this.term.id,to:e,live:!0,offline:t?.offline})}#o(e){this.term.over.aborted||(this.#t=[...this.#e.keys()].filter(
t=>t!==this.host.id),this.#s({is:"failed",from:this.term.id,error:e}))}#a(e,t,i){let r=this.#i,n=this.#l(e),o=this.term.
id,a=b=>this.#s({is:"result",from:o,to:e,id:t,result:b}),d=b=>this.#s({is:"result",from:o,to:e,id:t,error:Be(b)});if("qu\
ery"in i){let b=M=>this.#d(M,a),v=i.query.of==="status"?b:a;return void n.observations.set(t,r.observe(i.query,v,d))}let{
command:l,args:c}=i;l==="setOnline"&&this.#s({is:"online",from:o,online:!!c[0]});let m=l==="watch"||l==="follow"||l==="f\
ollowAgain";r.run(l,...m?[...c,e]:c).then(a,d).then(()=>l==="logout"&&this.#o(Be(ye())))}#d(e,t){let i=async()=>{e.phase===
"stopped"&&await this.#i.options.store.scan("","").catch(()=>{})};this.#r=this.#r.then(i).then(()=>t(e))}#l(e){let t=this.#e.
get(e);if(t)return t;let i={observations:new Map};this.#e.set(e,i);let r=()=>{this.#e.delete(e),i.observations.forEach(n=>n()),
this.#i.leave(e)};return this.#u(e,this.term.over,r).catch(()=>{}),i}#u(e,t,i){return navigator.locks.request(`${this.host.
name}/${e}`,{signal:t},i)}};var Go="records",dl=0,ll=s=>[s];async function zo(s,e){let t=new Vo(s,e);return await t.open(),{async scan(i,r){if(r<i)return[];let n=IDBKeyRange.bound(
i,r),[o,a]=await t.transact("readonly",l=>[l.getAllKeys(n),l.getAll(n)]),d=a.result;return o.result.map((l,c)=>[l,d[c]])},
commit:i=>t.transact("readwrite",r=>{for(let[n,o]of i.deletes)n<=o&&r.delete(IDBKeyRange.bound(n,o));for(let[n,o]of i.puts)
r.put(o,n)}),close:()=>t.end()}}var Ho=()=>new x("STORE","the browser has cleared the local store"),uh=["InvalidStateErr\
or","AbortError","UnknownError"],Vo=class{constructor(e,t){this.name=e;this.term=t}name;term;#e;#t;#i;#r;async open(){try{
if(this.#t=await this.#n(),!this.term)return;let{rivals:e}=this.term;await this.#o("readwrite",t=>{t.delete(IDBKeyRange.
lowerBound([]));for(let i of e)t.put("",ll(i))})}catch(e){throw this.end(J(e,"STORE"))}}end(e=new x("STORE","the local s\
tore is closed")){return this.#e?.close(),this.#r??=e}transact(e,t){return this.#o(e,t).catch(async i=>{if(this.#r||!uh.
includes(i?.name))throw i;return await(this.#i??=this.#s().finally(()=>this.#i=void 0)),this.#o(e,t)}).catch(i=>Promise.
reject(this.#r??J(i,"STORE")))}async#s(){this.#e.close(),await this.#n()!==this.#t&&this.end(Ho())}async#n(){let e=ue(globalThis.
indexedDB,"IndexedDB","pass a store of your own").open(this.name,1),t=await new Promise((i,r)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(Go).put(Math.random(),dl);this.end(Ho()),e.transaction.abort()},e.onsuccess=()=>i(
e.result),e.onerror=()=>r(e.error?.name==="VersionError"?this.end(Gs()):e.error)});t.onversionchange=({newVersion:i})=>this.
end(i===null?Ho():Gs());try{return(await $o(t,"readonly",i=>i.get(dl))).result}finally{this.#e=t,this.#r&&t.close()}}async#o(e,t){
let{term:i}=this;if(this.#r||i?.over.aborted)throw this.end();if(!i)return $o(this.#e,e,t);let r=ll(i.id),n;try{let o=await $o(
this.#e,e,a=>(e==="readonly"?n=a.count(r):(a.add("",r),a.delete(r)),t(a)));if(!n?.result)return o}catch(o){if(o.name!=="\
ConstraintError")throw o}throw i.end(),this.end()}};function $o(s,e,t){return new Promise((i,r)=>{let n=s.transaction(Go,
e,{durability:"strict"});n.onabort=()=>r(n.error??"the transaction was aborted");try{let o=t(n.objectStore(Go));n.oncomplete=
()=>i(o),n.commit?.()}catch(o){r(o),n.abort()}})}var cl=s=>new x("UNSUPPORTED",`${s} needs a newer version in the tab that holds the store: reload that tab`);function ul(){}
var Pn=class{constructor(e,t){this.user=e;this.holder=t;this.#e=new li(e,{watch:({presence:i=[],receipts:r=[]})=>{t.run(
"watch",i,r).then(()=>this.#e.watching({receipts:r}),ul)},call:i=>t.run("call",i),shownChanged:()=>this.#a()}),this.#i=[
t.observe({of:"status"},({phase:i})=>this.#o(i==="online")),t.observe({of:"timelines"},i=>{this.#r=new Map(i.map(r=>[r.id,
r.priority])),this.#a()})]}user;holder;#e;#t=new ci;#i;#r;#s=!1;does(e,t){if(["search","evict","usage"].includes(e))throw cl(
e);return e==="watch"&&this.#e.watch("",t),e!=="follow"?e==="watch"||e==="followAgain":(this.#t.follow("",...t),this.#t.
beneath.has(t[0]))}observe(e,t){if(e.of==="synced")throw cl("sync");if(dr(e))return this.#e.observe(e,t);if(e.of==="stat\
us")return this.holder.observe({of:"status"},n=>t(hh(n)));if(e.of==="timelines"&&!("totals"in e))return this.#n(t);if(e.
of!=="window"||!e.around)return;let i=e.around+(e.after??0),r={...e,last:i,count:e.count+(e.after??0)};return this.holder.
observe(r,n=>t({...n,newer:i<n.timeline.complete}))}take(e){e.kind==="news"&&this.#e.received(e.frame),this.#e.take(e)}end(){
this.#e.end(),this.#a(new Set),this.#r=void 0;for(let e of this.#i)e()}#n(e){let t=new Set,i,r=()=>i&&e(i.filter(o=>cr(o,
this.user,t))),n=[this.holder.observe({of:"outbox"},o=>{t=new Set(o.map(a=>a.timeline)),r()}),this.holder.observe({of:"t\
imelines"},o=>{i=o,r()})];return()=>n.forEach(o=>o())}#o(e){e!==this.#s&&(this.#s=e,e?this.#e.connected(!1):this.#e.disconnected())}#a(e=this.#e.
shown.all){let t=this.#r;if(t)for(let i of this.#t.review(e,r=>t.get(r),!0))t.set(...i),this.holder.run("follow",...i).catch(
ul)}},hh=s=>({...s,listLoaded:!0,caughtUp:s.phase==="online"});async function Qo(s){ue(globalThis.navigator?.locks,"navigator.locks","use Device.open"),ue(globalThis.BroadcastChannel,
"BroadcastChannel","use Device.open"),sl(s);let e=async i=>{let r=new Jo({...s,offline:i});return await r.opened,r},t=new si(
await e(s.offline),e);return mh(t,ml(s)),new Mn(s.user,t)}var ml=({name:s,user:e,device:t})=>s??`tidemark/${e}#${t}`;function mh(s,e){
let t;s.suspending=()=>{t??=new BroadcastChannel(e),t.onmessage=({data:i})=>i.is==="failed"&&s.close()},s.observe({of:"s\
tatus"},({suspended:i})=>{i||(t?.close(),t=void 0)})}var hl=1e3,fh=2,Ko=6,Jo=class{constructor(e){this.options=e;this.#t=
ml(e),this.offline=!!e.offline,this.#i=new BroadcastChannel(this.#t);let{signal:t}=this.#r;this.#a=new Sn(this.#t,!e.store,
t,i=>this.#q(i)),this.#s=navigator.locks.request(`${this.#t}/${this.#e}`,()=>{this.#i.onmessage=({data:r})=>this.#_(r),this.#x(
{is:"who",from:this.#e});let i=setInterval(()=>this.#R(),hl);return this.#a.run().finally(()=>clearInterval(i))}).catch(
i=>this.#D(J(i,"STORE"))),this.observe({of:"status"},i=>this.status=i),this.opened=this.run("stats").then(()=>this.run("\
stats"))}options;opened;#e=Vt();#t;#i;#r=new AbortController;#s;#n=new Map;#o=new Map;#a;#d=0;#l;#u;#m=0;#c=!1;#f=Date.now();status=ei;#y=new ii;offline;#g;get clockOffset(){
return this.status.clockOffset}run(e,...t){return e==="logout"&&this.#r.signal.aborted?this.#b():(e==="setOnline"&&(this.
offline=!t[0]),this.#p(e,t).then(i=>(this.#y.note(e,t),i)))}#p(e,t,i=!1){return new Promise((r,n)=>{this.#r.signal.throwIfAborted(),
this.#w({request:{command:e,args:structuredClone(t)},plain:i,resolve:r,reject:n})})}observe(e,t,i){return this.#h(e,{resolve:t,
reject:i??ht})}#h(e,t){let i=this.#w({...t,request:{query:e}});return this.#r.signal.aborted?this.#E(i):this.#c&&e.of===
"status"&&queueMicrotask(()=>this.#T(i,this.status)),()=>{this.#n.get(i)?.stop?.(),this.#n.delete(i),this.#l&&this.#x({is:"\
unsubscribe",from:this.#e,to:this.#l,id:i})}}consume(e,t){this.#o.set(e,t),this.#u?.consume(e,t)}async close(){this.#k(),
this.#l&&await this.run("markRead","",0).catch(()=>{});let e=()=>this.#D(ye());this.#u?await this.#u.close(e):e(),await this.#s}async#b(){
await this.#s,await navigator.locks.request(this.#t,{ifAvailable:!0},async e=>{if(!e)throw ye();let t=await(this.options.
store??zo)(this.#t);await ti(t).finally(()=>t.close?.())})}#w(e){let t=++this.#d;return this.#n.set(t,e),this.#l&&this.#M(
t,e),t}#M(e,t){let{request:i}=t,r=t.plain?void 0:this.#g;try{if("query"in i)t.stop=r?.observe(i.query,n=>this.#T(e,n));else if(r?.
does(i.command,i.args))return this.#T(e,void 0)}catch(n){return queueMicrotask(()=>this.#T(e,void 0,Be(n)))}t.stop||this.#x(
{is:"request",from:this.#e,to:this.#l,id:e,request:i})}#k(){for(let e of this.#n.values())e.stop?.(),e.stop=void 0;this.#g?.
end(),this.#g=void 0}#x(e){this.#r.signal.aborted||((!e.to||e.to!==this.#e&&e.to!==this.#u?.term.id)&&this.#i.postMessage(
e),queueMicrotask(()=>this.#_(e)))}#_(e){if(!this.#r.signal.aborted&&(this.#u?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.
is==="opening"||e.is==="holder"||e.is==="result")&&this.#U(e.from),e.is){case"holder":return this.#l||(this.offline=!!e.
offline),this.#L(e.from,!!e.live);case"result":return e.from===this.#l?this.#T(e.id,e.result,e.error):void 0;case"online":
return void(this.offline=!e.online);case"event":return this.#g?.take(e.event),this.options.onEvent?.(e.event);case"faile\
d":return this.#D(new x(e.error.reason,e.error.message))}}#L(e,t){if(e===this.#l)return;let i=!!this.#l;this.#l=void 0,this.#k(),
t||(this.#g=new Pn(this.options.user,{run:(n,...o)=>this.#p(n,o,!0),observe:(n,o)=>this.#h(n,{resolve:o,plain:!0})})),this.#l=
e,this.#c=!1;let r=[...this.#n];this.#y.repeat(this),this.#S(e,i,r),this.offline&&this.#w({request:{command:"setOnline",
args:[!1]},resolve(){}})}#S(e,t=!0,i=[...this.#n]){for(let[r,n]of i)n.stop||(n.repeated=t,t&&"query"in n.request&&this.#x(
{is:"unsubscribe",from:this.#e,to:e,id:r}),this.#M(r,n))}#T(e,t,i){let r=this.#n.get(e);r&&(i||"command"in r.request)&&this.#n.
delete(e),!i||r?.repeated&&i.reason==="MESSAGE_ID_CONFLICT"?r?.resolve(t):r?.reject?.(new x(i.reason,i.message))}#D(e){if(!this.#r.
signal.aborted){this.#r.abort(e),this.#k(),this.#i.close();for(let t of this.#n.keys())this.#E(t)}}#E(e){let{request:t,reject:i}=this.#n.
get(e),r=this.#r.signal.reason,n={...this.status,phase:"failed",caughtUp:!1,error:Be(r)};"query"in t&&t.query.of==="stat\
us"&&queueMicrotask(()=>this.#T(e,n)),("command"in t||t.query.of==="synced")&&i?.(r)}async#q(e){let t={...this.options,offline:this.
offline},i=this.#t,r=()=>t.store?.(i)??zo(i,e),n={id:this.#e,name:i,options:t,consumers:this.#o,openStore:r,say:this.#x.
bind(this)};this.#u=new Rn(n,e),await this.#u.run()}#R(){if(this.#r.signal.aborted)return;let e=Date.now()-this.#f>Ko*hl;
if(this.#f=Date.now(),e&&this.#l&&this.#l!==this.#u?.term.id&&this.#S(this.#l),++this.#m%fh===0&&this.#x({is:"who",from:this.#e}),
!(this.#m<Ko)){if(!this.#c){this.#c=!0;let t=Be(ie("the tab that holds the store does not answer"));this.#F({...this.status,
phase:"connecting",caughtUp:!1,error:t})}this.#a.takeOver(()=>this.#m>=Ko).catch(()=>{})}}#U(e){this.#m=0,!(e!==this.#l||
!this.#c)&&(this.#c=!1,this.#S(e))}#F(e){for(let[t,{request:i}]of this.#n)"query"in i&&i.query.of==="status"&&queueMicrotask(
()=>this.#T(t,e))}};function fl(s){let e=s.shift(),t=(e.hello?21e3:16e4)-JSON.stringify(e).length,i=[];for(;s.length>0&&i.length<60;){let{history:r,
...n}=s[0];if(t-=JSON.stringify(s[0]).length+1,t<0||n.report||r&&(!e.hello||i.length>0))break;s.shift(),r&&(e={...e,history:r}),
e.report&&e.id===void 0?e={...e,id:"0",...n}:i.push(n)}return JSON.stringify(i.length>0?{...e,frames:i}:e)}function Yo({
frames:s,...e}){return s?.length?s.flatMap(Yo):[e]}var Xo="tidemark.v1.json",pl="tidemark.v2.json",ph="tidemark.credit";function Zo(s,e=ue(globalThis.WebSocket,"WebSocket",
"pass one")){let t=e===globalThis.WebSocket||"protocol"in Object(e.prototype),i=t?[pl,Xo,ph]:Xo,r=n=>{try{return new e(n,
i)}catch(o){if(!t)throw o;return new e(n,Xo)}};return Ia(s,(n,o)=>gh(r(n.replace(/^http/,"ws")+"/v1/connect"),o))}function gh(s,e){
let t=[],i=!1,r,n=()=>{for(;t.length>0;)s.send(r?fl(t):JSON.stringify(t.shift()))},o=d=>e.closed(d),a=async()=>{s.protocol===
pl&&(r=Zs.get(t[0]?.hello??{})),r&&(t[0]={...t[0],hello:{...t[0].hello,announce_large:!0}},await r()),i=!0,n()};return s.
addEventListener("open",()=>{a().catch(o)}),s.addEventListener("message",({data:d})=>{try{for(let l of Yo(JSON.parse(String(
d))))l.checkpoint?s.send(JSON.stringify({checkpoint:l.checkpoint})):e.frame(l)}catch(l){o(l)}}),s.addEventListener("erro\
r",()=>o(ie("the WebSocket has failed"))),s.addEventListener("close",()=>o(ie("the WebSocket was closed"))),{send(d){t.push(
d),i&&(r?t.length===1&&Promise.resolve().then(n).catch(o):n())},close:()=>s.close()}}async function _s(s,e,t){let i=t?{Authorization:"Bearer "+t}:void 0,r=await fetch("api/"+s,e&&{method:"POST",headers:i,body:JSON.
stringify(e)});if(r.status===401)throw new ut("This device was signed out. Wipe it, and sign in again.");if(!r.ok)throw new Error(
await r.text());return r.json()}var gl=async()=>(await _s("gateways")).map(s=>s.startsWith("/")?location.origin+s:s),bl=()=>_s(
"search-server"),An=(s,e)=>_s("sign-in",{user:s,device:e}),Cn=class{constructor(e){this.session=e}session;token=()=>_s("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,t){return this.#e("membe\
rs",{conversation:e,members:t})}remove(e,t){return this.#e("remove",{conversation:e,user:t})}rename(e,t){return this.#e(
"rename",{conversation:e,title:t})}setTimer(e,t){return this.#e("timer",{conversation:e,seconds:t})}endRetention(e){return this.#e(
"lifetime",{conversation:e,seconds:0})}setPermissions(e,t){return this.#e("permissions",{conversation:e,...t})}ask(e,t){
return this.#e("ask",{conversation:e,seq_id:t})}pushKey(){return this.#e("push-key",{})}subscribe(e){return this.#e("sub\
scription",{subscription:e})}async#e(e,t){return _s(e,t,await this.token())}};var vl=11;function vh(s,e){var t=e.attributes,i,r,n,o,a;if(!(e.nodeType===vl||s.nodeType===vl)){for(var d=t.length-1;d>=
0;d--)i=t[d],r=i.name,n=i.namespaceURI,o=i.value,n?(r=i.localName||r,a=s.getAttributeNS(n,r),a!==o&&(i.prefix==="xmlns"&&
(r=i.name),s.setAttributeNS(n,r,o))):(a=s.getAttribute(r),a!==o&&s.setAttribute(r,o));for(var l=s.attributes,c=l.length-
1;c>=0;c--)i=l[c],r=i.name,n=i.namespaceURI,n?(r=i.localName||r,e.hasAttributeNS(n,r)||s.removeAttributeNS(n,r)):e.hasAttribute(
r)||s.removeAttribute(r)}}var Dn,yh="http://www.w3.org/1999/xhtml",ae=typeof document>"u"?void 0:document,wh=!!ae&&"cont\
ent"in ae.createElement("template"),kh=!!ae&&ae.createRange&&"createContextualFragment"in ae.createRange();function xh(s){
var e=ae.createElement("template");return e.innerHTML=s,e.content.childNodes[0]}function Th(s){Dn||(Dn=ae.createRange(),
Dn.selectNode(ae.body));var e=Dn.createContextualFragment(s);return e.childNodes[0]}function _h(s){var e=ae.createElement(
"body");return e.innerHTML=s,e.childNodes[0]}function Mh(s){return s=s.trim(),wh?xh(s):kh?Th(s):_h(s)}function Ln(s,e){var t=s.
nodeName,i=e.nodeName,r,n;return t===i?!0:(r=t.charCodeAt(0),n=i.charCodeAt(0),r<=90&&n>=97?t===i.toUpperCase():n<=90&&r>=
97?i===t.toUpperCase():!1)}function Oh(s,e){return!e||e===yh?ae.createElement(s):ae.createElementNS(e,s)}function Sh(s,e){
for(var t=s.firstChild;t;){var i=t.nextSibling;e.appendChild(t),t=i}return e}function ea(s,e,t){s[t]!==e[t]&&(s[t]=e[t],
s[t]?s.setAttribute(t,""):s.removeAttribute(t))}var yl={OPTION:function(s,e){var t=s.parentNode;if(t){var i=t.nodeName.toUpperCase();
i==="OPTGROUP"&&(t=t.parentNode,i=t&&t.nodeName.toUpperCase()),i==="SELECT"&&!t.hasAttribute("multiple")&&(s.hasAttribute(
"selected")&&!e.selected&&(s.setAttribute("selected","selected"),s.removeAttribute("selected")),t.selectedIndex=-1)}ea(s,
e,"selected")},INPUT:function(s,e){ea(s,e,"checked"),ea(s,e,"disabled"),s.value!==e.value&&(s.value=e.value),e.hasAttribute(
"value")||s.removeAttribute("value")},TEXTAREA:function(s,e){var t=e.value;s.value!==t&&(s.value=t);var i=s.firstChild;if(i){
var r=i.nodeValue;if(r==t||!t&&r==s.placeholder)return;i.nodeValue=t}},SELECT:function(s,e){if(!e.hasAttribute("multiple")){
for(var t=-1,i=0,r=s.firstChild,n,o;r;)if(o=r.nodeName&&r.nodeName.toUpperCase(),o==="OPTGROUP")n=r,r=n.firstChild,r||(r=
n.nextSibling,n=null);else{if(o==="OPTION"){if(r.hasAttribute("selected")){t=i;break}i++}r=r.nextSibling,!r&&n&&(r=n.nextSibling,
n=null)}s.selectedIndex=t}}},Ms=1,wl=11,kl=3,xl=8;function _t(){}function Rh(s){if(s)return s.getAttribute&&s.getAttribute(
"id")||s.id}function Ph(s){return function(t,i,r){if(r||(r={}),typeof i=="string")if(t.nodeName==="#document"||t.nodeName===
"HTML"){var n=i;i=ae.createElement("html"),i.innerHTML=n}else if(t.nodeName==="BODY"){var o=i;i=ae.createElement("html"),
i.innerHTML=o;var a=i.querySelector("body");a&&(i=a)}else i=Mh(i);else i.nodeType===wl&&(i=i.firstElementChild);var d=r.
getNodeKey||Rh,l=r.onBeforeNodeAdded||_t,c=r.onNodeAdded||_t,m=r.onBeforeElUpdated||_t,b=r.onElUpdated||_t,v=r.onBeforeNodeDiscarded||
_t,M=r.onNodeDiscarded||_t,j=r.onBeforeElChildrenUpdated||_t,D=r.skipFromChildren||_t,be=r.addChild||function(O,S){return O.
appendChild(S)},K=r.childrenOnly===!0,Q=Object.create(null),de=[];function Se(O){de.push(O)}function ve(O,S){if(O.nodeType===
Ms)for(var G=O.firstChild;G;){var L=void 0;S&&(L=d(G))?Se(L):(M(G),G.firstChild&&ve(G,S)),G=G.nextSibling}}function Re(O,S,G){
v(O)!==!1&&(S&&S.removeChild(O),M(O),ve(O,G))}function Fe(O){if(O.nodeType===Ms||O.nodeType===wl)for(var S=O.firstChild;S;){
var G=d(S);G&&(Q[G]=S),Fe(S),S=S.nextSibling}}Fe(t);function Ke(O){c(O);for(var S=O.firstChild;S;){var G=S.nextSibling,L=d(
S);if(L){var U=Q[L];U&&Ln(S,U)?(S.parentNode.replaceChild(U,S),Ne(U,S)):Ke(S)}else Ke(S);S=G}}function le(O,S,G){for(;S;){
var L=S.nextSibling;(G=d(S))?Se(G):Re(S,O,!0),S=L}}function Ne(O,S,G){var L=d(S);if(L&&delete Q[L],!G){var U=m(O,S);if(U===
!1||(U instanceof HTMLElement&&(O=U,Fe(O)),s(O,S),b(O),j(O,S)===!1))return}O.nodeName!=="TEXTAREA"?St(O,S):yl.TEXTAREA(O,
S)}function St(O,S){var G=D(O,S),L=S.firstChild,U=O.firstChild,$t,Je,Gt,Cs,lt;e:for(;L;){for(Cs=L.nextSibling,$t=d(L);!G&&
U;){if(Gt=U.nextSibling,L.isSameNode&&L.isSameNode(U)){L=Cs,U=Gt;continue e}Je=d(U);var As=U.nodeType,ct=void 0;if(As===
L.nodeType&&(As===Ms?($t?$t!==Je&&((lt=Q[$t])?Gt===lt?ct=!1:(O.insertBefore(lt,U),Je?Se(Je):Re(U,O,!0),U=lt,Je=d(U)):ct=
!1):Je&&(ct=!1),ct=ct!==!1&&Ln(U,L),ct&&Ne(U,L)):(As===kl||As==xl)&&(ct=!0,U.nodeValue!==L.nodeValue&&(U.nodeValue=L.nodeValue))),
ct){L=Cs,U=Gt;continue e}Je?Se(Je):Re(U,O,!0),U=Gt}if($t&&(lt=Q[$t])&&Ln(lt,L))G||be(O,lt),Ne(lt,L);else{var no=l(L);no!==
!1&&(no&&(L=no),L.actualize&&(L=L.actualize(O.ownerDocument||ae)),be(O,L),Ke(L))}L=Cs,U=Gt}le(O,U,Je);var wa=yl[O.nodeName];
wa&&wa(O,S)}var z=t,dt=z.nodeType,Ht=i.nodeType;if(!K){if(dt===Ms)Ht===Ms?Ln(t,i)||(M(t),z=Sh(t,Oh(i.nodeName,i.namespaceURI))):
z=i;else if(dt===kl||dt===xl){if(Ht===dt)return z.nodeValue!==i.nodeValue&&(z.nodeValue=i.nodeValue),z;z=i}}if(z===i)M(t);else{
if(i.isSameNode&&i.isSameNode(z))return;if(Ne(z,i,K),de)for(var Ni=0,mc=de.length;Ni<mc;Ni++){var ro=Q[de[Ni]];ro&&Re(ro,
ro.parentNode,!1)}}return!K&&z!==t&&t.parentNode&&(z.actualize&&(z=z.actualize(t.ownerDocument||ae)),t.parentNode.replaceChild(
z,t)),z}}var Ch=Ph(vh),Tl=Ch;function g(s,e={},...t){let i=document.createElement(s);for(let[r,n]of Object.entries(e))n!==!1&&n!==void 0&&i.setAttribute(
r,String(n));return i.append(...t.filter(r=>!!r)),i}var Mt=s=>Object.keys(s).filter(e=>s[e]).join(" "),f=(s,e)=>s.querySelector(
e),Ot=s=>document.importNode(f(document,"#"+s).content.firstElementChild,!0);function se(s,e){Tl(s,g(s.localName,{},...e),
{childrenOnly:!0,getNodeKey:t=>t instanceof HTMLElement?t.dataset.key:void 0,onBeforeElUpdated(t,i){return i.toggleAttribute(
"open",t.hasAttribute("open")),t.title&&t.textContent===i.textContent&&(i.title||=t.title),!t.isEqualNode(i)}})}function W(s,e){
s.textContent!==e&&(s.textContent=e)}function Oe(s,e){s.addEventListener("click",t=>{let i=t.target.closest("button");i&&
e(i.dataset)})}async function Os(s,e){let t=s.querySelectorAll("button");t.forEach(i=>i.disabled=!0);try{await e(),f(s,"\
.error").textContent=""}catch(i){f(s,".error").textContent=i.message}t.forEach(i=>i.disabled=!1)}function En(s,e){s.onsubmit=
t=>{t.preventDefault(),Os(s,()=>e(i=>String(new FormData(s).get(i)??"").trim()))}}function qn(s,e){return e.dataset.colour=
String([...s].reduce((t,i)=>(t*31+i.codePointAt(0))%1009,0)%6),e}var Ss="service:chat",ta=Ss+"#bot",B=s=>s===ta?"Chat bot":A(s).replace(/^user:/,"");var Ii=class{constructor(e,t,i){this.account=e;this.id=t;this.filters=i}account;id;filters;windows=[];#e={around:0,count:0,
after:0};#t=new Set;#i=[];get isOpen(){return this.#i.length>0}get anchored(){return this.#e.around>0}get loading(){return this.#t.
size>0}get hasNewer(){return!!this.windows.at(-1)?.newer}open(e){if(this.isOpen&&e===this.#e.around)return;let t=e?50/2:
0;this.windows=this.filters.map(()=>{}),this.#r({around:e,count:50-t,after:t})}older(){this.#r({count:this.#e.count+50})}newer(){
this.#r({after:this.#e.after+50})}joinEnd(){!this.anchored||this.loading||this.hasNewer||this.#r({around:0,count:Math.max(
50,this.windows.at(-1).messages.length),after:0})}close(){this.#i.splice(0).forEach(e=>e()),this.windows=[]}#r(e){let{device:t,
changed:i}=this.account;Object.assign(this.#e,e),this.#t=new Set(this.filters),this.#i.forEach(r=>r()),this.#i=this.filters.
map((r,n)=>t.view(this.id,{...r,...this.#e},o=>{this.windows[n]=o,o.loading?this.#t.add(r):this.#t.delete(r),i()})),i()}};var In=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]),_l=[...In.keys(),..."\u{1F44E}\u{1F389}\u{1F64F}\u{1F44F}\u{1F525}\u{1F440}\u2705\u{1F4AF}\
\u{1F680}\u{1F914}\u{1F62E}\u{1F622}\u{1F621}\u{1F60D}\u{1F605}\u{1F60E}\u{1F91D}\u{1F4A1}\u{1F64C}\u{1F973}\u{1F355}"];
function Ml(s,e,t){let i=Pe(t);if(!In.has(i))return;let r=s.get(i)??new Set;t.attributes?.on==="true"?r.add(e):r.delete(
e),r.size>0?s.set(i,r):s.delete(i)}function Ol({summary:s,oldReactions:e},t){let i=new Map([...e].map(([r,n])=>[r,{key:r,
count:n.size,own:n.has(t)}]));for(let{key:r,count:n,own:o}of s?.reactions??[]){let a=i.get(r)??{count:0,own:!1};i.set(r,
{key:r,count:n+a.count-Number(o&&a.own),own:o||a.own})}return[...i.values()]}async function ia({device:s,openId:e,user:t},i,r){
let n=i.oldReactions.get(r)?.has(t);if(n){let o={target:String(i.seq),on:"false"};await s.send(e,{type:"reaction",payload:r,
attributes:o,silent:!0})}i.summary?.reactions.some(o=>o.key===r&&o.own)?await s.unreact(e,i.seq,r):n||await s.react(e,i.
seq,r)}async function Sl({device:s,openId:e},t,i){let{read:r}=await s.call({read:{timeline:e,tags:[`react/${t.seq}/${i}`],
limit:20}});return[...new Set([...t.oldReactions.get(i)??[],...(r?.messages??[]).map(o=>B(o.sender))])].join(", ")+(r?.has_more?
" and others":"")}var jn={recalled:!0,text:"Message removed",attributes:{},tags:[]},Ah={...jn,text:"This message has disappeared"},sa={...jn,
text:"Message of a blocked user"},Dh=s=>!!F(s)||"revision"in s&&!!s.revision?.redacted&&!!s.silent,Rs=s=>s.type!=="react\
ion"&&s.type!=="about"&&!Dh(s),ra=({reason:s})=>s==="PARTICIPANTS_CHANGED"||s==="DIVERGED"||s==="INHERITED";function Un(s){
return{id:s.message_id,seq:u(s),sender:B(s.sender),text:Pe(s),oldReactions:new Map,time:new Date(s.client_time??s.server_time),
attributes:s.attributes??{},edited:s.sender!==ta&&!!(s.revision??s.attributes?.edited),tags:Z(s),root:E(s),notice:s.sender===
Ss,...s.revision?.redacted&&jn,...s.revision?.expired&&Ah}}function ji(s,e){return{id:s.id,seq:0,sender:e,text:Pe(s),oldReactions:new Map,
time:new Date(s.clientTime||s.sinceMillis),attributes:s.attributes,pending:s,tags:Z(s),root:E(s)}}function ot(s,e){let t=Number(
s?.timeline.attributes?.["tidemark.import.start"])||0,i=(s?.messages??[]).filter(d=>u(d)>=t),r=new Set(s?.timeline.direct?
[]:s?.blocked),n=i.filter(Rs).map(d=>{let l=Un(d),c=s?.streamed?.[l.seq];return{...l,summary:s?.summaries?.[l.seq],...c!==
void 0&&{text:c,streamed:!0},...r.has(l.seq)&&sa}}),o=new Map(n.map(d=>[d.seq,d])),a=(d,l)=>{let c=l.type==="reaction"&&
o.get(Number(l.attributes?.target));c&&Ml(c.oldReactions,d,l)};i.forEach(d=>a(B(d.sender),d));for(let d of s?.pending??[]){
if(d.kind==="append"){Rs(d)?n.push(ji(d,e)):d.reason?Object.assign(o.get(Number(d.attributes.target))??{},{pending:d}):a(
e,d);continue}let l=d.kind==="recall"?jn:{text:Pe(d),tags:Z(d),edited:!0},c=o.get(d.target);ra(d)?n.push({...ji(d,e),...l}):
c&&Object.assign(c,{pending:d},!d.reason&&l)}return n}var na=s=>new Intl.DateTimeFormat(void 0,s).format,Rl=s=>s.toDateString()===
new Date().toDateString(),Lh=na({dateStyle:"long"}),Eh=na({dateStyle:"medium"}),oa=na({timeStyle:"short"}),aa=s=>Rl(s)?"\
Today":Lh(s),Pl=s=>Rl(s)?oa(s):Eh(s);var Cl=32,Fn=class{constructor(e,t){this.account=e;this.id=t}account;id;#e=new Map;get lines(){return[...this.#e.values()].
flatMap(({window:e})=>ot(e,this.account.user))}show(e){for(let t of e.slice(0,Cl)){let i=this.#e.get(t)??{};this.#e.delete(
t),this.#e.set(t,i),i.stop??=this.account.device.view(this.id,{around:t,count:1},r=>{i.window=r,this.account.changed()})}
this.#t(Cl)}close(){this.#t(0)}#t(e){for(let[t,{stop:i}]of this.#e){if(this.#e.size<=e)return;i?.(),this.#e.delete(t)}}};var Nn=class{constructor(e,t,i){this.account=e;this.id=t;this.root=i;this.pager=new Ii(e,t,[{tag:ce(i)}]),this.#e=e.device.
window(t,i,1,r=>{this.rootWindow=r,e.changed()})}account;id;root;pager;rootWindow;#e;#t=0;get following(){let{messages:e=[],
summaries:t}=this.rootWindow??{};return u(e.at(-1))===this.root?!!t?.[this.root]?.following:void 0}get window(){return this.
pager.windows[0]}markRead(){let{device:e,principal:t}=this.account,i=u(this.window?.messages.findLast(r=>A(r.sender)!==t));
i<=Math.max(this.#t,this.window?.tagged?.read??0)||(this.#t=i,e.markTagRead(this.id,ce(this.root),i))}close(){this.#e(),
this.pager.close()}};var Bn=class{constructor(e,t){this.account=e;this.timeline=t;this.#e=new Ii(e,t.id,[{},{withoutReplies:!0}]),this.quotes=
new Fn(e,t.id)}account;timeline;quotes;replies;permissions;members=[];unreadFrom=0;unreadSeen=!1;removed=new Set;#e;#t=0;get pager(){
return this.replies?.pager??this.#e}get withReplies(){return this.#e.windows[0]}get window(){return this.#e.windows[1]}get reachesUnread(){
let{messages:[e]=[],older:t,loading:i=!0}=this.window??{};return this.unreadFrom>0&&(!!e&&u(e)<=this.unreadFrom||!t&&!i)}get id(){
return this.timeline.id}get isGroup(){return!this.partner}get partner(){return this.timeline.attributes?.between?.split(
" ").find(e=>e!==this.account.principal)}get title(){let{attributes:e,newest:t,role:i}=this.timeline,r=i&&(e??t)?this.id.
replace(/^conv\//,""):"";return B(this.partner)||e?.title||e?.name||r}get dormant(){let{attributes:e,announced:t,pinned:i}=this.
timeline;return t===0&&!i&&!!(e?.["tidemark.import.version"]??e?.name)}get writable(){return!this.timeline.left&&this.timeline.
role!=="reader"&&!this.blocked}get moderates(){return this.timeline.role==="moderator"}get mayReact(){return this.writable||
!this.timeline.left&&!!this.permissions?.readers_react}get mayMentionAll(){return this.moderates||!this.permissions?.moderators_mention_all}get lifetime(){
let[e,t]=[this.timeline.timerSeconds??0,re(this.timeline)/1e3];return Math.min(e,t)||e||t}get blocked(){return this.account.
blocks.includes(this.partner??"")}get hasOlder(){return this.replies?!!this.replies.window?.older:!!this.window?.older||
this.isGone(1)&&!!this.withReplies?.older}isGone(e){return e<this.timeline.floor||e<=(this.timeline.expired??0)}lacksText(e){
return this.isGone(e)||this.removed.has(e)}get others(){return this.partner?[B(this.partner)]:this.members.filter(e=>e.principal!==
this.account.principal).map(e=>e.name)}has(e){return this.pager.windows.some(t=>t?.messages.some(i=>u(i)===e))}open(e){let{
unread:t}=this.timeline.mainLine??this.timeline;this.unreadFrom=t?this.timeline.read+1:0,this.unreadSeen=!1,this.#e.open(
e)}openThread(e,t=0){e!==(this.replies?.root??0)&&(this.replies?.close(),this.replies=e?new Nn(this.account,this.id,e):void 0,
this.replies?.pager.open(t),this.account.changed())}async readMembers(){let e=++this.#t,t={list_participants:{timeline:this.
id,page_size:1e3}},i=await this.account.device.call(t).catch(()=>{});!i?.list_participants||e!==this.#t||(this.permissions=
i.list_participants.conversation??{},this.members=(i.list_participants.participants??[]).map(({user:r,role:n})=>({principal:r,
name:B(r),moderator:n==="PARTICIPANT_ROLE_MODERATOR"})),this.account.changed())}close(){this.openThread(0),this.#e.close(),
this.quotes.close()}};var Al=1024,Dl=s=>new Map(Object.entries(s).map(([e,t])=>[B(e),t])),Wn=class{constructor(e,t){this.device=e;this.changed=
t}device;changed;online=new Map;typing=[];readers=new Map;#e=new Map;#t="";#i=[];#r=[];#s;show(e){e!==this.#t&&(this.#t=
e,this.#i.splice(0).forEach(t=>t()),this.typing=[],this.#e.clear(),this.readers.clear(),e&&(this.#i=[this.device.typing(
e,t=>{this.typing=t.map(B),this.changed()},console.warn),this.device.receipts(e,t=>{this.#e=Dl(t),this.changed()},console.
warn)]))}watch(e){let t=e.slice(0,Al).sort();if(t.join(" ")===this.#r.join(" "))return;let i=this.#s,r=t.length+this.#r.
length<=Al;r||i?.(),this.#r=t,this.#s=this.device.presence(t,n=>{this.online=Dl(n),this.changed()},console.warn),r&&i?.()}async nameReaders(e,t){
let i=this.#t,r={timeline:i,read_at_least:String(e),page_size:50},{list_cursors:n}=await this.device.call({list_cursors:r});
if(!n||i!==this.#t)return;let o=new Set((n.cursors??[]).map(a=>B(a.reader)));o.delete(t),this.readers.set(e,[...o].join(
", ")+(n.next_page_token?" and others":"")),this.changed()}get marked(){return[...this.#e.keys()]}reached(e,t,i){return e.
filter(r=>(this.#e.get(r)?.[t]??0)>=i)}};var Hn=class{constructor(e,t,i,r){this.principal=e;this.device=t;this.backend=i;this.changed=r;this.user=B(e),this.live=
new Wn(t,r),t.status(n=>{let o=n.phase==="online"&&this.status?.phase!=="online";this.status=n,(o||this.current?.members.
length===0)&&this.current?.readMembers(),r()}),t.outbox(n=>{this.outbox=n,r()}),t.blocks(n=>{this.blocks=n,r()}),t.timelines(
n=>this.#d(n.filter(o=>o.id.startsWith("conv/")))),t.totals(({badge:n,mutedMentions:o=0})=>{this.badge=n+o,r()})}principal;device;backend;changed;user;live;status;outbox=[];blocks=[];badge=0;openId="";questions=new Set;#e=0;#t=new Map;#i=[];#r;#s;#n=new Set;get conversations(){
return[...this.#t.values()].filter(e=>e.title).sort((e,t)=>+e.dormant-+t.dormant)}get current(){let e=this.#t.get(this.openId);
return e?.title?e:void 0}open(e,t=0){let i=this.#t.get(this.openId);i?.id!==e&&i?.close(),this.openId=e,this.#e=t,(!i||i.
id!==e)&&this.#o(e),this.#d(this.#i)}async leave(e){this.#n.add(e);try{await this.backend.leave(e)}catch(t){throw this.#n.
delete(e),t}}forget(e){return e===this.openId&&(this.openId=""),this.device.forget(e)}hide(e){return this.open(""),this.
device.hide(e)}toggleBlock(e){return this.blocks.includes(e)?this.device.unblock(e):this.device.block(e)}watch(){let t=(this.
current?.timeline.left?void 0:this.current)?.members.map(r=>r.principal)??[],i=new Set([...t,...this.conversations.flatMap(
r=>r.partner??[])]);i.delete(this.principal),this.live.watch([...i])}take(e){e.kind==="history_changed"&&(this.current?.
openThread(0),this.#t.forEach(t=>t.removed.clear())),e.kind==="revised"&&e.new.revision?.redacted&&this.#t.get(e.timeline)?.
removed.add(u(e.new)),e.kind==="arrived"&&this.questions.delete(e.new.message_id)&&this.backend.ask(e.timeline,u(e.new)).
catch(console.warn),!(e.kind!=="arrived"||e.timeline!==this.openId)&&e.new.sender===Ss&&this.current?.readMembers()}#o(e){
this.#s?.(),this.#r=void 0,this.#s=void 0,!(!e||this.#t.has(e))&&(this.#s=this.device.window(e,0,1,({timeline:t})=>{t.hidden&&
(this.#r=t,this.#d(this.#i))}))}#a(){let e=this.current;this.live.show(e&&!e.timeline.left?e.id:""),!(!e||e.pager.isOpen)&&
(e.open(this.#e),e.readMembers())}#d(e){this.#i=e,e.some(i=>i.id===this.#r?.id)&&(this.#r=void 0);let t=this.#t;this.#t=
new Map;for(let i of this.#r?[this.#r,...e]:e){if(i.left&&this.#n.delete(i.id)){this.forget(i.id);continue}let r=t.get(i.
id)??new Bn(this,i);r.timeline=i,this.#t.set(i.id,r),t.delete(i.id)}t.forEach(i=>i.close()),this.#a(),this.changed()}};function at(s,e){let t=document.body.appendChild(Ot(s)),i=f(t,"form");return En(i,r=>e(r).then(()=>t.close())),f(t,".dis\
miss").onclick=()=>t.close(),t.onclose=()=>t.remove(),t.showModal(),{form:i,run:r=>Os(i,()=>r().then(()=>t.close()))}}function Ll(s){
let{form:e,run:t}=at("picker",async()=>{});se(f(e,".emojis"),_l.map(i=>g("button",{type:"button","data-emoji":i},i))),Oe(
e,({emoji:i})=>i&&t(()=>s(i))),f(e,"button").focus()}var El=s=>s.split(/[\s,]+/).filter(Boolean);async function ql(s,e){
let{backend:t,conversations:i,blocks:r}=s,{form:n,run:o}=at("create",async c=>{let m={title:c("title"),members:El(c("mem\
bers")),open:!!c("open"),hide_history:!!c("hide")},b=i.find(M=>M.timeline.attributes?.["tidemark.import.source"]&&!M.isGroup&&
M.writable&&M.title===m.members.join(" ")),v=!m.title&&!m.open&&!m.hide_history;e(v&&b?b.id:await t.create(m))});Oe(n,({
join:c})=>c&&o(()=>t.join(c).then(e))),Oe(n,({block:c})=>c&&o(()=>s.toggleBlock(c))),f(n,".blocks").hidden=r.length===0,
se(f(n,".blocks ul"),r.map(c=>g("li",{},g("span",{},B(c)),jl(s,c))));let a=new Set(i.filter(c=>!c.timeline.left).map(c=>c.
id)),l=(await t.openGroups().catch(()=>[])).filter(({id:c})=>!a.has(c)).map(({id:c,title:m})=>g("li",{},g("span",{},m),g(
"button",{type:"button",class:"plain","data-join":c,"aria-label":"Join "+m},"Join")));se(f(n,".people"),l),f(n,".directo\
ry").hidden=l.length===0}async function Il(s){let{account:e,id:t}=s,{form:i,run:r}=at("members",o=>e.backend.add(t,El(o(
"members"))));f(i,".leave").onclick=()=>r(()=>e.leave(t)),Oe(i,({remove:o})=>o&&r(()=>e.backend.remove(t,o))),Oe(i,({block:o})=>o&&
r(()=>e.toggleBlock(o)));let n=()=>se(f(i,".people"),s.members.map(o=>qh(s,o)));n(),await s.readMembers(),n()}function qh({
account:s,moderates:e},{principal:t,name:i,moderator:r}){let n=i===s.user,o=n||!!s.live.online.get(i),a=[n&&"you",r&&"mo\
derator",o&&!n&&"online"].filter(Boolean).join(", "),d={type:"button",class:"plain danger","data-remove":i,"aria-label":"\
Remove "+i};return g("li",{class:Mt({online:o}),"data-key":i},g("span",{},i,a&&g("small",{}," "+a)),!n&&jl(s,t),e&&!n&&g(
"button",d,"Remove"))}function jl({blocks:s},e){let t=s.includes(e)?"Unblock":"Block",i=`${t} ${B(e)}`;return g("button",
{type:"button",class:"plain","data-block":e,"aria-label":i},t)}var Fl="chat.devices",Ul=["laptop","phone","tablet"],Nl=()=>{},je=()=>JSON.parse(localStorage.getItem(Fl)??"[]");function Bl(s){
addEventListener("storage",Nl=s),s()}function da(s){localStorage.setItem(Fl,JSON.stringify(s)),Nl()}var Wl=()=>`${Ul[je().
length%Ul.length]}-${crypto.randomUUID().slice(0,8)}`;function Ui(s){let e=je(),t=e.findIndex(i=>i.device===s.device);da(
t<0?[...e,s]:e.with(t,s))}var Hl=s=>da(je().filter(e=>e.device!==s)),$l=(s,e)=>da(je().map(t=>t.device===s?{...t,cut:e}:
t)),la=s=>je().some(e=>e.device===s&&e.cut);var ca="service-worker.js",Ih=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>ca});async function Gl(s){
await navigator.serviceWorker.register(Ih?.createScriptURL(ca)??ca);let{pushManager:e}=await navigator.serviceWorker.ready,
t={userVisibleOnly:!0,applicationServerKey:s};try{return await e.subscribe(t)}catch(i){if(i.name!=="InvalidStateError")throw i;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(t)}}var $n=class{constructor(e,t){this.device=e;this.
backend=t}device;backend;#e="";get on(){return je().some(e=>e.device===this.device&&e.push)}async arePossible(){return"P\
ushManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await Gl(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await Gl(this.#e)),this.#t(!0)}async turnOff(){!je().some(t=>t.push&&t.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let t=je().find(i=>i.device===this.device);t&&Ui({...t,push:e})}};function Vl(s){let e=()=>{let t=new URLSearchParams(
location.hash.slice(1)),[i,r]=[t.get("device"),t.get("conversation")];!i||!r||(history.replaceState(null,"",location.pathname+
location.search),s(i,r))};addEventListener("hashchange",e),e()}var zl=({id:s,seq:e})=>({reply_to:s,reply_seq_id:String(e)}),jh=/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;function Gn({
id:s,attributes:{reply_to:e,reply_seq_id:t}}){let i=t||jh.test(s)&&e||"";return e&&/^[1-9]\d{0,14}$/.test(i)?Number(i):0}
function Kl(s,e){let{reply_to:t,reply_seq_id:i}=s.attributes,r=!i&&Gn(s);return e.find(n=>r?n.seq===r:n.id===t)}function Vn({
sender:s,attributes:{sender_name:e}}){return e&&e.toLowerCase()!==s.toLowerCase()?`${s} (${e})`:s}function ua({attributes:s}){
let e=t=>typeof t=="string"?t:"";try{return JSON.parse(s.attachments??"[]").map(({title:i,name:r,url:n,path:o})=>{let a=e(
i)||e(r)||e(o).split("/").at(-1)||"unnamed",d=[n,o].map(e).find(l=>/^https?:/.test(l));return d?`File: ${a} ${d}`:`File:\
 ${a}`})}catch{return[]}}var zn=s=>s.text||(ua(s)[0]??"");var Uh=200,Kn=class{constructor(e){this.account=e}account;#e="";#t;#i;#r;get answered(){return!!this.#t}ask(e,t){let i=JSON.
stringify([e,[...t].sort()]);if(i===this.#e)return;this.#i?.abort(),[this.#e,this.#t,this.#i]=[i,void 0,new AbortController];
let{signal:r}=this.#i;e&&setTimeout(async()=>{let n=await this.#s(e,t,r).catch(()=>{});!n||r.aborted||(this.#t=n,this.account.
changed())},Uh)}hits(e){return(this.#t??[]).filter(t=>t.timeline===e).map(t=>({seq:Number(t.seq_id),sender:B(t.sender),time:new Date(
t.server_time),excerpt:(t.snippet??[]).map(({text:i,match:r})=>r?g("mark",{},i):i)}))}async#s(e,t,i){let{principal:r,user:n}=this.
account,o=r===n?t.map(d=>({timeline:d})):[{prefix:"conv/"}],a=[];for(let d of o){i.throwIfAborted();let{hits:l=[]}=await this.#n(
{query:e,...d,type:"text",page_size:50},i);a.push(...l)}return a}async#n(e,t){let{device:i,backend:r}=this.account;try{return await i.
search(e)}catch(a){if(a.reason!=="UNSUPPORTED"||(this.#r??=await bl(),!this.#r))throw a}let n={"Content-Type":"applicati\
on/json",Authorization:"Bearer "+await r.token()},o=await fetch(this.#r+"/tidemark.v1.SearchService/Search",{method:"POS\
T",headers:n,body:JSON.stringify(e),signal:t});if(!o.ok)throw new Error(await o.text());return o.json()}};var ha={All:()=>!0,Groups:s=>s.isGroup,People:s=>!s.isGroup},ma=50,Jn=class{constructor(e,t,i){this.root=e;this.account=
t;this.#e=f(e,".search"),this.#t=new Kn(t),this.#e.oninput=t.changed,Oe(e,({folder:r,conversation:n,seq:o,thread:a})=>{n&&
i(n,Number(o??0),Number(a??0)),this.#i=r??this.#i,t.changed()})}root;account;#e;#t;#i="All";#r=0;focus(e){(this.root.querySelector(
`[data-conversation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#r;se(f(this.root,".folders"),Object.
keys(ha).map(d=>this.#s(d)));let t=this.#e.value.trim(),i=this.account.conversations.filter(ha[this.#i]);this.#t.ask(this.
account.status?.phase==="online"?t:"",i.map(d=>d.id));let r=t?await this.#d(i,t):i.map(d=>this.#o(d));if(e!==this.#r)return;
se(f(this.root,".list"),r.slice(0,t?ma:void 0));let n=this.#t.answered?"here and on the server":"on this device",o=`${r.
length} found ${n}${r.length>ma?`, ${ma} shown`:""}`,a=this.account.status?.listLoaded?"No conversations yet":"Loading t\
he conversations\u2026";W(f(this.root,".note"),t?o:r.length?"":a)}#s(e){let t={"data-folder":e,"aria-pressed":String(e===
this.#i)};return g("button",t,e,Jl(this.account.conversations.filter(ha[e])))}#n(e){let{outbox:t,user:i}=this.account,r=t.
findLast(a=>a.timeline===e.id&&a.kind==="append"&&Rs(a)),{newest:n,newestBlocked:o}=e.timeline;return r?ji(r,i):n&&Rs(n)?
{...Un(n),...o&&e.isGroup&&sa}:void 0}#o(e){let t=this.#n(e),i=t?.sender===this.account.user?"You: ":e.isGroup?`${t?.sender}\
: `:"",r=this.account.outbox.some(l=>l.timeline===e.id&&ra(l)),n=e.lifetime?"No messages":"No messages yet",o=r?"Not sen\
t: open to decide":t?i+zn(t):n,a=e.timeline.left?"You are no longer a member":o,d=e.id===this.account.openId&&"true";return g(
"li",{"data-key":e.id},g("button",{class:"row","data-conversation":e.id,"aria-current":d},...this.#a(e,t),g("span",{class:"\
flags"},e.lifetime>0&&Ot("timed"),e.timeline.muted&&Ot("muted"),e.timeline.pinned&&Ot("pinned")),g("span",{class:"last"},
g("span",{class:"preview"},a),!!e.timeline.unreadMentions&&g("span",{class:"at",role:"img","aria-label":"mentions you"},
"@"),Jl([e]))),...Fh(e))}#a(e,t){let i=!e.isGroup&&!!this.account.live.online.get(e.title),r=g("span",{class:Mt({avatar:!0,
group:e.isGroup,online:i}),"aria-hidden":"true"},[...e.title][0].toUpperCase());return[qn(e.title,r),g("strong",{},e.title),
i&&g("span",{class:"unseen"},"online"),t&&g("time",{},Pl(t.time))]}async#d(e,t){let i=new RegExp(t.replace(/[\\^$.*+?()[\]{}|]/g,
"\\$&"),"iu"),r=await Promise.all(e.map(async a=>{let d=(await this.account.device.messages(a.id)).filter(m=>m.type==="t\
ext"||m.revision?.redacted).map(Un),l=d.filter(m=>!m.recalled&&i.test(m.text)),c=new Set([...l,...d.filter(m=>m.recalled)].
map(m=>m.seq));return[...l.map(m=>({c:a,...m,excerpt:Nh(m.text,i)})),...this.#t.hits(a.id).filter(m=>!c.has(m.seq)).map(
m=>({c:a,...m}))]})),n=new Set(this.account.blocks.map(a=>B(a)));return r.flat().filter(({c:a,seq:d,sender:l})=>!a.isGone(
d)&&!(a.isGroup&&n.has(l))).sort((a,d)=>+d.time-+a.time).map(a=>g("li",{"data-key":`${a.c.id} ${a.seq}`},g("button",{class:"\
row found","data-conversation":a.c.id,"data-seq":a.seq},...this.#a(a.c,a),g("span",{class:"preview"},`${a.sender}: `,...a.
excerpt))))}};function Fh({id:s,timeline:e}){return(e.unreadThreads??[]).slice(0,3).map(({root:t,unread:i,unreadMentions:r})=>g(
"button",{class:"thread-row","data-conversation":s,"data-thread":t},`${i} new in a thread${r?" that mentions you":""}`))}
function Jl(s){let{badge:e,badgeDialogs:t,unreadDialogs:i}=jt(s.map(n=>n.timeline)),r=e?" unread":t?"marked as unread":"\
unread, muted";return i>0&&g("span",{class:Mt({badge:!0,dot:!e,quiet:!t})},e>0&&String(e),g("span",{class:"unseen"},r))}
function Nh(s,e){let{index:i,0:r}=e.exec(s),n=i+r.length;return[i>30&&"\u2026",s.slice(Math.max(0,i-30),i),g("mark",{},r),
s.slice(n,n+30),s.length>n+30&&"\u2026"]}var fa=/(?<![\p{L}\p{N}_/=@])@([\p{L}\p{N}_.|-]*)/gu,Ql=s=>s.replace(/(?<![.-])[.-]+$/,"");function Yl(s,e){let t=Ql(s);
return[s,t].find(i=>e.includes(i))??e.find(i=>i.toLowerCase()===t.toLowerCase())}function pa(s,{members:e,account:t}){let i=t.
principal.slice(0,-t.user.length),r=["all",...e.map(n=>n.name)];return[...s.matchAll(fa)].flatMap(([,n=""])=>{let o=Yl(n,
r)??(e.length===0&&Ql(n));return o?o==="all"?mt:Hi(e.find(a=>a.name===o)?.principal??i+o):[]})}function Xl(s){let e=[...s.
matchAll(fa)].at(-1);return e&&e.index+e[0].length===s.length?e[1]:void 0}var Zl=({tags:s},e)=>s.includes(mt)||s.includes(
Hi(e));function ec(s,{tags:e}){if(typeof s!="string"||e.length===0)return[s];let t=e.filter(i=>i.startsWith("@")).map(i=>B(
i.slice(1)));return s.split(fa).flatMap((i,r)=>{if(r%2===0)return[i];let n=Yl(i,t)?.length;return n?[g("span",{class:"me\
ntion"},"@"+i.slice(0,n)),i.slice(n)]:["@"+i]})}var Bh=6,Qn=class{constructor(e,t,i){this.list=e;this.input=t;this.account=i;e.id="offers-"+crypto.randomUUID(),t.setAttribute(
"aria-controls",e.id),t.addEventListener("input",()=>{this.#t=0,this.#i=!1});for(let r of["input","keyup","click","blur"])
t.addEventListener(r,()=>this.render());e.onmousedown=r=>r.preventDefault(),e.onclick=({target:r})=>this.#n(r.closest("l\
i")?.dataset.key)}list;input;account;#e=[];#t=0;#i=!1;get#r(){return Xl(this.input.value.slice(0,this.input.selectionStart))}take({
key:e,shiftKey:t,isComposing:i}){let r=this.#e[this.#t];if(!r||t||i)return!1;let n={ArrowUp:this.#e.length-1,ArrowDown:1}[e];
if(n!==void 0)this.#t=(this.#t+n)%this.#e.length;else if(e==="Escape")this.#i=!0;else if(e==="Tab"||e==="Enter"&&r!==this.#r)
this.#n(r);else return!1;return this.render(),!0}render(){let{list:e,input:t}=this;this.#e=this.#s().slice(0,Bh),this.#t>=
this.#e.length&&(this.#t=0),e.hidden=this.#e.length===0,se(e,this.#e.map((i,r)=>g("li",{id:`${e.id}-${r}`,role:"option",
"data-key":i,"aria-selected":String(r===this.#t)},"@"+i,i==="all"&&g("small",{}," everybody here")))),e.hidden?t.removeAttribute(
"aria-activedescendant"):t.setAttribute("aria-activedescendant",`${e.id}-${this.#t}`)}#s(){let e=this.account.current,t=this.#r?.
toLowerCase();if(!e||t===void 0||this.#i||document.activeElement!==this.input)return[];let i=new Set(e.isGroup&&e.mayMentionAll?
[...e.others,"all"]:e.others),r=n=>+(n.length===t.length);return[...i].filter(n=>n.toLowerCase().startsWith(t)).sort((n,o)=>r(
o)-r(n))}#n(e){let t=this.#r;if(!e||t===void 0)return;let i=this.input.selectionStart;this.input.setRangeText(e+" ",i-t.
length,i,"end"),this.input.dispatchEvent(new Event("input"))}};var Wh=16,Yn=class{constructor(e,t,i){this.account=t;this.onSend=i;let r=f(e,".composer");this.#e=f(r,"textarea"),this.#t=
f(e,".context"),this.#i=f(e,".refusal"),this.#r=new Qn(f(r,".offers"),this.#e,t),f(this.#t,"button").onclick=()=>this.#d(),
r.onsubmit=n=>{n.preventDefault(),this.#l()},this.#e.oninput=()=>{this.#s.set(this.#n,{about:this.#o.about,text:this.#e.
value}),W(this.#i,""),t.device.setTyping(t.openId,!!this.#e.value).catch(()=>{})},this.#e.onkeydown=n=>{if(this.#r.take(
n))return n.preventDefault();n.key==="Escape"&&this.#d(),!(n.key!=="Enter"||n.shiftKey||n.isComposing)&&(n.preventDefault(),
r.requestSubmit())}}account;onSend;#e;#t;#i;#r;#s=new Map;get#n(){return`${this.account.current?.replies?.root??0} ${this.
account.openId}`}get#o(){let e=this.#s.get(this.#n)??{text:""},{about:t,text:i}=e;return t&&this.account.current?.lacksText(
t.line.seq)?{text:t.edit?"":i}:e}reply(e){this.#a({text:this.#o.about?.edit?"":this.#o.text,about:{line:e,edit:!1}})}edit(e){
this.#a({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.focus()}render(){let{text:e,about:t,refusal:i=""}=this.#o;
this.#e.value!==e&&(this.#e.value=e),this.#e.placeholder=this.account.current?.replies?"Reply in the thread":"Write a me\
ssage",this.#r.render(),W(this.#i,i),this.#t.hidden=!t,f(this.#t,"p").textContent=t?`${t.edit?"Editing":"Replying to "+t.
line.sender}: ${t.line.text}`:""}#a(e){this.#s.set(this.#n,e),this.render(),this.focus()}#d(){this.#a({text:this.#o.about?.
edit?"":this.#o.text})}async#l(){let{device:e,openId:t,current:i}=this.account,r=this.#n,n=this.#o,{about:o}=n,a=n.text.
trim();if(!a||!i)return;let d=o?.edit?o.line:void 0,l=Hh(a,i,d);if(l.length>Wh)return this.#a({...n,refusal:"That is too\
 many mentions for one message."});if(l.includes(mt)&&!i.mayMentionAll&&!d?.tags.includes(mt))return this.#a({...n,refusal:"\
Only moderators can mention @all here."});let c=o&&(o.edit?o.line.attributes:zl(o.line)),m={type:"text",payload:a,attributes:c,
tags:l};this.#a({text:""}),d||this.onSend();try{let b=await(d?e.edit(t,d.seq,m):e.send(t,m));!d&&a.startsWith("/bot ")&&
this.account.questions.add(b)}catch(b){this.#s.set(r,{...n,refusal:b.message}),this.render()}}};function Hh(s,e,t){let i=pa(
t?.text??"",e),r=t?.tags.filter(n=>!i.includes(n))??(e.replies?[ce(e.replies.root)]:[]);return[...new Set([...r,...pa(s,
e)])]}var $h=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function ga(s){return s.split($h).flatMap((e,t)=>{if(t%2===0)return[e];let i=Gh(
e),r=URL.canParse(i)?new URL(i):void 0;return!r||r.username||r.password?[e]:[g("a",{href:r.href,target:"_blank",rel:"noo\
pener noreferrer"},i),e.slice(i.length)]})}function Gh(s){let e=s.split(")").length-s.split("(").length,t=s.length;for(;"\
.,;:!?'".includes(s[t-1])||s[t-1]===")"&&e-- >0;)t--;return s.slice(0,t)}function ic(s){let{user:e}=s.account,t=ot(s.window,e);if(s.replies){let{root:r,rootWindow:n,window:o}=s.replies,a=[...t,
...ot(n,e)].find(d=>d.seq===r);return[...a?[a]:[],...ot(o,e),...tc(s)]}let i=r=>r.seq||Number.MAX_SAFE_INTEGER;return[...t,
...Vh(s,t),...tc(s)].sort((r,n)=>i(r)-i(n))}function Ps(s,e){if(!(s.replies||!s.reachesUnread))return e.find(({seq:t,notice:i,
sender:r})=>t>=s.unreadFrom&&!i&&r!==s.account.user)}function Vh({window:s,withReplies:e,account:t},i){let r=ot(s&&e,t.user).
filter(l=>l.root),n=new Set(i.map(l=>l.seq)),o=new Set(i.filter(l=>!l.notice).map(l=>l.seq)),a=new Map(r.filter(l=>l.seq).
map(l=>[l.root,l])),d=l=>a.get(l.root)===l&&!o.has(l.root);return r.filter(l=>!l.seq||(l.pending?.reason||d(l))&&!n.has(
l.seq))}function tc({id:s,account:e}){return e.outbox.flatMap(t=>{let i=t.timeline===s&&t.reason&&F(t);return i?{...ji(t,
e.user),text:`${i.removed?"Take back":"React"} ${i.key}`}:[]})}var zh={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"},Kh={PARTICIPANTS_CHANGED:"The server was restored, and the members may have changed. Send this\
 to those who are here now?",INHERITED:"This device was restored from a backup, in which this was not yet sent. Send it \
now?"};function sc(s,e,t){let i=c=>c.sender===s.account.user,r=s.replies?.root,n=Math.max(s.replies?.window?.tagged?.count??
0,e.filter(c=>c.root).length),o=[...e,...ot(r?s.window:s.withReplies,s.account.user),...s.quotes.lines],a=Ps(s,e),d=e.flatMap(
(c,m)=>{let[b,v]=[e[m-1],e[m+1]],M=aa(c.time),j=!b||aa(b.time)!==M,D=j&&g("li",{class:"day"},M);if(c.notice)return[D,g("\
li",{class:"notice","data-key":c.id},c.text)];let be=j||b.seq===r||Vn(b)!==Vn(c),{pending:K,recalled:Q}=c,de=i(c),Se=!v||
!i(v)||!v.seq,ve=K?.state==="queued"||K?.state==="unknown",Re=!de&&Zl(c,s.account.principal),Fe=Mt({message:!0,own:de,mentioned:Re,
first:be,recalled:Q,waiting:ve,failed:K?.reason}),Ke=g("strong",{class:Mt({sender:!0,unseen:de||!be||!s.isGroup})},Vn(c)),
{reply_to:le,topic:Ne,forwarded_from:St}=c.attributes,z=le?Kl(c,o):void 0,dt=!!le&&!(r&&z?.seq===r);return[D,c===a&&g("l\
i",{class:"unread-from"},"New messages"),g("li",{class:Fe,"data-key":c.id,"data-seq":c.seq,tabindex:-1},g("div",{class:"\
bubble"},qn(c.sender,Ke),Ne?ba(`Topic: ${Ne}`):dt&&Qh(z,c.id===t),!!St&&ba(`Forwarded from ${St}`),...ua(c).map(ba),g("s\
pan",{class:"text"},...ga(c.text).flatMap(Ht=>ec(Ht,c))),g("time",{},!Q&&(c.streamed?"still writing \xB7 ":c.edited&&"ed\
ited \xB7 "),oa(c.time)),c.seq>0&&!Q&&s.mayReact&&Yh(s,c,c.id===t)),!Q&&Xh(s,c,c.id===t),!r&&Jh(s,c,c.id===t),K?Zh(K):de&&
Se&&!c.root&&!r&&!s.timeline.left&&em(s,c.seq)),c.seq===r&&g("li",{class:"divider"},rc(n))]});return[!!r&&s.isGone(r)&&g(
"li",{class:"divider"},"The first message is not available"),...d]}var rc=s=>s===1?"1 reply":`${s||"No"} replies`;function Jh(s,{
id:e,root:t,summary:i},r){let n=i?.replies?.count??0,o=s.timeline.collapsedThreads&&!i?.following?0:i?.replies?.unread??
0,a={class:"replies","data-do":"Thread","data-id":e,tabindex:!r&&-1};return t?g("button",a,"In a thread"):n>0&&g("button",
a,rc(n),o>0&&g("span",{class:"badge"},` ${o} new`))}var ba=s=>g("span",{class:"detail"},...ga(s));function Qh(s,e){let t=s&&
{"data-quoted":s.seq,tabindex:!e&&-1};return g(t?"button":"span",{class:"quote",...t},g("span",{class:"unseen"},"In repl\
y to "),s?`${s.sender}: ${zn(s)}`:"an earlier message")}function Yh(s,e,t){let i=e.sender===s.account.user,r={"data-id":e.
id,tabindex:!t&&-1},n=c=>g("button",{...r,"data-do":c},c),o=[...In].map(([c,m])=>g("button",{...r,class:"emoji","data-do":"\
React","data-emoji":c,"aria-label":m},c)),a=g("button",{...r,class:"emoji","data-do":"Pick","aria-label":"More reactions"},
"+"),d=!s.replies&&!e.root,l=[n("Reply"),d&&n("Thread"),i&&n("Edit"),i?n("Recall"):s.moderates&&n("Remove")];return g("d\
iv",{class:"actions"},...s.writable?l:[],...o,a)}function Xh(s,e,t){let i=Ol(e,s.account.user);return i.length>0&&g("div",
{class:"reactions"},...i.map(({key:r,count:n,own:o})=>g("button",{"data-do":"React","data-id":e.id,"data-emoji":r,"aria-\
pressed":String(o),tabindex:!t&&-1,disabled:!s.mayReact&&""},g("bdi",{},r),` ${n}`)))}function Zh({id:s,state:e,reason:t,
detail:i}){let r=(a,d=a)=>!!t&&g("button",{"data-do":a,"data-id":s},d),n=Kh[t];if(n)return g("p",{class:"state"},n,r("Re\
try","Send"),r("Discard"));if(t==="DIVERGED")return g("p",{class:"state"},"Not applied: the server has lost the message",
r("Discard"));let o=t==="REFUSED"&&i?`: ${i}`:t&&` (${t})`;return g("p",{class:"state"},zh[e],o,r("Retry"),r("Discard"))}
function em(s,e){let t=s.window?.readBy,i=t?s.account.live.marked.filter(a=>a!==s.account.user):s.others,r=s.account.live.
reached(i,"read",e),n=s.account.live.reached(i,"delivered",e);if(!s.isGroup||!r.length||t&&!t[e])return g("p",{class:"st\
ate"},r.length?"Read":n.length?"Delivered":"Sent");if(t)return g("details",{class:"receipt"},g("summary",{"data-readers":e},
`Read by ${t[e]}`),s.account.live.readers.get(e)??"\u2026");let o=g("summary",{},`Read by ${r.length} of ${s.others.length}`);
return g("details",{class:"receipt"},o,r.join(", "))}function nc(s,e,t){let{device:i}=s.account,r=s.window?.timeline;if(!r||r.left||document.hidden||(e&&s.replies?.markRead(),
s.replies&&r.collapsedThreads))return;let{id:n,read:o,complete:a}=r,{unreadMentions:d,nextMention:l=0}=r.mainLine??r,c=0;
e&&(c=s.replies?tm(s,o):a),d&&(c=t(l)?l:Math.min(c,l-1));let m=r.stale&&s.account.status?.phase==="online";c>o&&!m&&i.markMainRead(
n,c)}function tm({withReplies:s,replies:e,account:t},i){let r=s?.messages[0];if(!r||s.loading||s.older&&u(r)>i+1)return 0;
let n=s.messages.find(o=>u(o)>i&&!o.silent&&A(o.sender)!==t.principal&&E(o)!==e?.root);return n?u(n)-1:s.newer?u(s.messages.
at(-1)):s.timeline.complete}var Xn=class{constructor(e){this.element=e}element;#e=0;#t=!1;get atEnd(){return this.element.scrollTop>-40}get scrolled(){
return this.#t||this.element.scrollTop!==this.#e}get nearTop(){let{scrollHeight:e,scrollTop:t,clientHeight:i}=this.element;
return e+t-i<200}get nearBottom(){return this.element.scrollTop>-200}itemOf(e){return this.element.querySelector(`[data-\
seq="${e}"]`)}shows(e){let t=e?.getBoundingClientRect(),{top:i,bottom:r}=this.element.getBoundingClientRect();return!!t&&
t.bottom>i+24&&t.top<r-24}rest(){this.#e=this.element.scrollTop,this.#t=!1}toEnd(){this.element.scrollTop=0,this.rest()}centre(e){
let[t,i]=[e.getBoundingClientRect(),this.element.getBoundingClientRect()];this.element.scrollTop+=t.top-i.top-Math.max(0,
i.height-t.height)/2,this.rest()}change(e,t){this.#t=this.scrolled;let r=(e&&this.atEnd?[]:[...this.element.querySelectorAll(
".message")]).findLast(a=>this.shows(a)),n=r?.getBoundingClientRect().top??0;t();let o=r?.isConnected?r.getBoundingClientRect().
top-n:0;o&&(this.element.scrollTop+=o),this.#e=this.element.scrollTop}};var Zn=class{constructor(e,t,i){this.root=e;this.account=t;this.focusEnd=i;let r=new Xn(f(e,".scroll"));this.#e=r,f(e,".\
older").onclick=()=>t.current?.pager.older(),f(e,".newer").onclick=()=>t.current?.pager.newer(),f(e,".to-newest").onclick=
()=>this.jump(0),f(e,".to-unread").onclick=()=>this.jump(t.current.unreadFrom,!0),r.element.onscroll=()=>{t.current&&!this.#s&&
this.#d(t.current),(r.nearTop||r.nearBottom)&&t.changed()}}root;account;focusEnd;#e;#t=[];#i=!1;#r;#s=!1;jump(e,t=!1){this.#r=
{seq:e,unread:t},this.#n(e)}follow(){this.#r=void 0,this.#n(0)}render(e,t,i){let{root:r}=this,{pager:n}=e;this.#t=t,this.#i=
!!n.windows.at(-1)&&!n.hasNewer,this.#s=!1,this.#e.change(!n.anchored,()=>{f(r,".older").hidden=!e.hasOlder,f(r,".newer").
hidden=!n.hasNewer||t.length===0;let o=this.account.status?.phase==="online"?"Loading\u2026":"These messages are not on \
this device";W(f(r,".loading"),n.loading&&n.windows[0]&&t.length===0?o:""),i()}),this.#r&&this.#o(e,this.#r),!this.#s&&(this.#d(
e),n.loading||this.#a(e))}#n(e){let t=this.account.current;t?.has(e)||t?.pager.open(e),e||this.#e.toEnd(),this.#s=!0,this.
account.changed()}#o(e,t){if(t.seq||this.focusEnd(),!t.seq||t.reached&&this.#e.scrolled){this.#r=void 0;return}let i=e.withReplies?.
messages.find(o=>u(o)===t.seq);if(i&&E(i)&&!e.replies&&!t.unread)return this.account.device.markTagRead(e.id,ce(E(i)),t.
seq),this.#s=!0,e.openThread(E(i),t.seq);let r=t.unread?Ps(e,this.#t):this.#t.find(({seq:o})=>o===t.seq);e.pager.loading||
(r??=this.#t.find(({seq:o,notice:a})=>o>t.seq&&!a),this.#r=void 0);let n=r&&this.#e.itemOf(r.seq);n&&(t.reached||n.focus(
{preventScroll:!0}),t.reached=!0,this.#e.centre(n))}#a({pager:e,hasOlder:t}){let{scrolled:i,nearTop:r,nearBottom:n,atEnd:o}=this.#e;
this.#e.rest(),i&&r&&t?e.older():i&&n&&e.hasNewer?e.newer():o&&e.joinEnd()}#d(e){let t=this.#e,i=o=>t.shows(t.itemOf(o));
nc(e,t.atEnd&&this.#i,i),f(this.root,".to-newest").hidden=t.nearBottom&&!e.pager.hasNewer;let r=Ps(e,this.#t);e.unreadSeen||=
r?i(r.seq):!e.replies&&e.reachesUnread&&this.#i,f(this.root,".to-unread").hidden=!e.unreadFrom||e.unreadSeen||!!e.replies||
e.pager.loading;let n=this.#t.filter(o=>Gn(o)&&i(o.seq)).map(Gn);e.quotes.show(n.filter(o=>!e.has(o)&&!e.isGone(o)))}};var Fi={week:604800,day:86400,hour:3600,minute:60,second:1},im=[0,30,5*Fi.minute,Fi.hour,Fi.day,Fi.week,4*Fi.week];function va(s){
let[e,t]=Object.entries(Fi).find(([,i])=>s%i===0);return`${s/t} ${e}${s===t?"":"s"}`}function oc({account:s,id:e,timeline:{
timerSeconds:t=0}}){let{form:i}=at("disappearing",n=>s.backend.setTimer(e,Number(n("seconds")))),r=[...new Set([...im,t])].
sort((n,o)=>n-o);se(f(i,".timers"),r.map(n=>g("label",{class:"choice"},g("input",{type:"radio",name:"seconds",value:n,checked:n===
t&&""}),n?va(n):"Off"))),f(i,":checked").focus()}async function ac(s){if(await s.readMembers(),!s.permissions)throw new Error(
"The permissions are unknown while the device is offline.");let{form:e}=at("permissions",t=>s.account.backend.setPermissions(
s.id,{readers_react:!!t("react"),moderators_mention_all:!!t("all")}));f(e,"[name=react]").checked=!!s.permissions.readers_react,
f(e,"[name=all]").checked=!!s.permissions.moderators_mention_all}var dc=36e5;function lc(s){let{account:e,id:t,timeline:i,partner:r}=s,{device:n}=e,o={[i.pinned?"Unpin":"Pin to the top"]:()=>n.
pin(t,!i.pinned),"Notify me of\u2026":async()=>sm(s),"Mute for an hour":()=>n.muteUntil(t,Date.now()+dc),"Mute for a day":()=>n.
muteUntil(t,Date.now()+24*dc),"Mark as unread":()=>(e.open(""),n.setMarkedUnread(t,!0)),"Clear and hide until the next m\
essage":()=>e.hide(t)};i.unread>0&&(o["Mark all as read"]=()=>n.markRead(t,i.complete)),(s.isGroup?s.moderates:s.writable)&&
(o["Disappearing messages\u2026"]=async()=>oc(s),re(i)&&(o["Stop deleting all older messages"]=()=>e.backend.endRetention(
t))),r&&(o[`${s.blocked?"Unblock":"Block"} ${s.title}`]=()=>e.toggleBlock(r)),s.moderates&&(o["Permissions\u2026"]=()=>ac(
s));let{form:a,run:d}=at("options",l=>e.backend.rename(t,l("title")));f(a,"h2").textContent=s.title,f(a,".rename").hidden=
!s.moderates,f(a,"input").value=s.title,se(f(a,".choices"),Object.keys(o).map(l=>g("button",{type:"button",class:"plain",
"data-action":l},l))),Oe(a,({action:l})=>l&&d(o[l]))}function sm({account:s,id:e,timeline:t}){let{form:i}=at("levels",n=>s.
device.setNotificationLevel(e,n("level"))),r=t.notificationLevel??(t.muted?"mentions":"everything");f(i,`[value=${r}]`).
checked=!0,f(i,":checked").focus()}var eo=class{constructor(e,t,i){this.root=e;let{device:r}=t,n=()=>t.current.replies.root;f(e,".in-thread .icon").onclick=
()=>i(0),f(e,".follow").onclick=()=>r.followThread(t.openId,n()),f(e,".unfollow").onclick=()=>r.leaveThread(t.openId,n()),
f(e,".unread-threads").onclick=()=>i(t.current?.timeline.unreadThreads?.[0]?.root??0)}root;render({replies:e,timeline:t}){
let{root:i}=this,r=t.collapsedThreads&&!t.left;f(i,".in-thread").hidden=!e,f(i,".follow").hidden=!r||e?.following===!0,f(
i,".unfollow").hidden=!r||e?.following===!1;let n=t.unreadThreads?.length??0;f(i,".unread-threads").hidden=!!e||n===0,W(
f(i,".unread-threads"),`New replies in ${n===1?"a thread":`${n} threads`}`)}};var to=class{constructor(e,t){this.root=e;this.account=t;this.#e=new Yn(e,t,()=>this.#i.follow()),this.#i=new Zn(e,t,()=>this.#a()),
this.#r=f(e,".scroll"),this.#s=f(e,".messages"),f(e,".mute").onclick=()=>t.device.mute(t.openId,!t.current?.timeline.muted),
f(e,".options").onclick=()=>lc(t.current),f(e,".forget").onclick=()=>t.forget(t.openId),f(e,".delete").onclick=()=>t.hide(
t.openId),f(e,".blocked button").onclick=()=>t.toggleBlock(t.current.partner),this.#t=new eo(e,t,i=>this.#l(i)),f(e,".ju\
mp").onclick=()=>this.#u(),this.#s.onpointerover=({target:i})=>this.#m(i.closest(".reactions button")),Oe(this.#s,i=>i.quoted?
this.#d(Number(i.quoted)):this.#f(i.do,i.id,i.emoji)),this.#s.addEventListener("click",({target:i})=>{let r=Number(i.dataset.
readers);r&&t.live.nameReaders(r,t.user).catch(()=>{})}),this.#r.onkeydown=i=>this.#c(i),this.#r.addEventListener("focus\
in",t.changed),this.#r.addEventListener("focusout",t.changed)}root;account;#e;#t;#i;#r;#s;#n=[];open(e,t,i=0){this.account.
open(e,t);let r=this.account.current;r?.timeline.markedUnread&&this.account.device.setMarkedUnread(e,!1),r?.openThread(i),
this.#i.jump(t),this.#e.render()}render(e){let{account:t,root:i}=this;W(f(i,"h3"),e.title);let r=!e.writable&&!e.timeline.
left&&!e.blocked&&"read-only";W(f(i,".presence"),[r,nm(e),rm(e)].filter(Boolean).join(" \xB7 ")),f(i,".mute").ariaPressed=
String(!!e.timeline.muted);let n=!!e.timeline.left;f(i,".members").hidden=!e.isGroup||n,f(i,".mute").hidden=n,f(i,".opti\
ons").hidden=n,f(i,".composer").hidden=!e.writable,f(i,".gone").hidden=!n,W(f(i,".gone p"),n?"You were removed from this\
 group, or left it on another device.":""),f(i,".blocked").hidden=!e.blocked||n,this.#t.render(e),f(i,".lifetime").hidden=
!e.lifetime,W(f(i,".lifetime span"),e.lifetime?`Messages disappear after ${va(e.lifetime)}`:""),f(i,".jump").hidden=!e.timeline.
unreadMentions||n,W(f(i,".jump .badge"),String(e.timeline.unreadMentions??""));let{typing:o}=t.live,a=o.length?`${o.join(
", ")} ${o.length>1?"are":"is"} typing\u2026`:"";W(f(i,".typing"),a),this.#n=ic(e),this.#e.render();let d=sc(e,this.#n,this.#o()?.
dataset.key);this.#i.render(e,this.#n,()=>se(this.#s,d))}#o(){return this.#s.querySelector(".message:focus-within")}#a(){
(matchMedia("(pointer: coarse)").matches?this.#r:this.#e).focus()}#d(e){this.account.current?.has(e)?this.#i.jump(e):this.
open(this.account.openId,e)}#l(e){let t=this.account.current,i=t.window?.messages.find(r=>u(r)===t.replies?.root);t.openThread(
e),this.#i.jump(u(i)),this.render(t)}#u(){let{id:e,nextMention:t,mainLine:i}=this.account.current.timeline;t&&(this.open(
e,t),(!i||i.nextMention===t)&&this.account.device.markMainRead(e,t))}async#m(e){let t=this.#n.find(({id:i})=>i===e?.dataset.
id);!e||!t||e.title||(e.title=await Sl(this.account,t,e.dataset.emoji).catch(()=>""))}#c(e){let t={ArrowUp:-1,ArrowDown:1}[e.
key];if(!t)return;e.preventDefault();let i=[...this.#s.querySelectorAll(".message")],r=this.#o();(r?i[i.indexOf(r)+t]:i.
at(-1))?.focus()}#f(e,t,i){let{device:r,openId:n}=this.account,o=this.#n.find(a=>a.id===t);switch(this.#e.focus(),e){case"\
Reply":return o.root&&!this.account.current?.replies&&this.#l(o.root),this.#e.reply(o);case"Thread":return this.#l(o.root||
o.seq);case"Edit":return this.#e.edit(o);case"Recall":case"Remove":return r.recall(n,o.seq);case"React":return ia(this.account,
o,i);case"Pick":return Ll(a=>ia(this.account,o,a));case"Retry":return r.retry(n,t);case"Discard":return r.discard(n,t)}}};
function rm({timeline:{muted:s,mutedUntilMillis:e}}){return!s||!e?"":"muted until "+new Date(e).toLocaleString([],{weekday:"\
short",hour:"numeric",minute:"2-digit"})}function nm({account:s,others:e,members:t,isGroup:i,timeline:r}){if(r.left||i&&
t.length===0)return"";let n=e.some(d=>s.live.online.has(d)),o=e.filter(d=>s.live.online.get(d)).length,a=t.length===1?"1\
 member":`${t.length} members`;return i?n?`${a}, ${o+1} online`:a:n?o?"online":"offline":""}var om={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},io=class{constructor(e,t,i){
this.seat=e;this.showBadge=i;let r=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#s("h2").textContent=
r;let n=this.#s(".network");n.onchange=()=>$l(e.device,!n.checked),this.#s(".sign-out").onclick=()=>this.#l(),this.#n(Zo(
t)).catch(o=>W(this.#s(".trouble"),o.message))}seat;showBadge;element=Ot("device");#e;#t;#i=!1;#r=0;followSwitch(){this.#s(
".notify").ariaPressed=String(!!this.#t?.on);let e=la(this.seat.device);this.#s(".network").checked=!e,!(!this.#e||e===this.#i)&&
(this.#i=e,W(this.#s(".trouble"),""),this.#e.account.device.setOnline(!e))}get badge(){return this.#e?.account.badge??0}changed=()=>{
this.showBadge(),this.#r||=requestAnimationFrame(()=>{this.#r=0,this.#d()})};show(e){sessionStorage.setItem(this.seat.device,
e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.remove(),sessionStorage.removeItem(this.
seat.device),this.#e?.account.device.close()}#s(e){return f(this.element,e)}async#n(e){let{user:t,device:i}=this.seat;this.
seat.credentials||(this.seat.credentials=await An(t,i),Ui(this.seat));let{principal:r,session:n}=this.seat.credentials,o=new Cn(
n);this.#i=la(i);let a=await Qo({user:r,device:i,token:o.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,dial:e,offline:this.#i,
onEvent:m=>this.#a(m)}),d=new Hn(r,a,o,this.changed),l=new to(this.#s(".thread"),d),c=new Jn(this.#s(".side"),d,(...m)=>l.
open(...m));this.#e={account:d,sidebar:c,thread:l},this.#s(".new").onclick=()=>ql(d,m=>l.open(m,0)),this.#s(".members").
onclick=()=>Il(d.current),this.#s(".back").onclick=()=>{let m=d.openId;d.open(""),this.#d(),c.focus(m)},d.open(sessionStorage.
getItem(i)??""),this.#o(new $n(i,o)),this.followSwitch()}async#o(e){if(this.#t=e,!await e.arePossible().catch(()=>!1))return;
let[t,i]=[this.#s(".notify"),this.#s(".trouble")],r=n=>W(i,n.message);t.hidden=!1,t.onclick=()=>{W(i,""),(e.on?e.turnOff():
e.turnOn()).catch(r)},await e.renew().catch(r)}#a(e){let t=this.#e?.account;if(t?.take(e),e.kind==="history_changed"&&W(
this.#s(".trouble"),"The cluster was restored or replaced. This device now follows its history."),e.kind!=="arrived"||e.
timeline!==t?.openId||e.new.type!=="text"||t.blocks.includes(A(e.new.sender)))return;let[i,r]=[this.#s(".announcer"),B(e.
new.sender)],n={"data-in":e.timeline,"data-at":e.new.seq_id};r!==t.user&&i.append(g("span",n,`${r}: ${Pe(e.new)} `)),i.childElementCount>
10&&i.firstElementChild.remove()}#d(){if(!this.#e||!this.element.isConnected)return;let{account:e,sidebar:t,thread:i}=this.#e,
{status:r,outbox:n,current:o}=e,a=r?.phase??"connecting";this.element.dataset.phase=a;let d=a!=="online"&&n.length?` \xB7 ${n.
length} to send`:"",l=a==="online"&&!r?.clusterAvailable,c=a==="online"&&!r?.caughtUp?"Updating\u2026":om[a]+d;if(W(this.#s(
".phase"),l?"Waiting for the cluster":c),(a==="failed"||a==="stopped")&&W(this.#s(".trouble"),r?.error?.message??""),a!==
"failed"){for(let m of[".new",".members"])this.#s(m).disabled=this.#i;this.element.classList.toggle("open",!!o),sessionStorage.
setItem(this.seat.device,e.openId);for(let m of this.#s(".announcer").querySelectorAll("span"))(m.dataset.in!==o?.id||o?.
lacksText(Number(m.dataset.at)))&&m.remove();e.watch(),t.render(),o&&i.render(o)}}async#l(){let e=this.#e?.account,t=e?.
outbox.length;if(t&&!confirm(`Sign out, and lose what this device has not sent (${t})?`))return;let{user:i,device:r,credentials:n}=this.
seat;this.#t?.on&&await this.#t.turnOff().catch(console.warn),await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(
`tidemark/${n?.principal??i}#${r}`),Hl(r)}};var am=await gl(),Ue=new Map,ge=f(document,"#sign-in"),ya=f(document,"#add"),cc=document.title;function uc(){let e=[...new Map(
[...Ue.values()].reverse().map(i=>[i.seat.user,i.badge])).values()].reduce((i,r)=>i+r,0),t=e?`(${e}) ${cc}`:cc;document.
title!==t&&(document.title=t)}function so(s){ge.hidden=!s&&Ue.size>0,ya.hidden=!ge.hidden,f(ge,"#three").hidden=Ue.size>
0,f(ge,"#cancel").hidden=Ue.size===0,ge.hidden||f(ge,"input").focus()}async function hc(...s){for(let e of s){let t=Wl();
Ui({user:e,device:t,credentials:await An(e,t)})}ge.reset(),so(!1)}ya.onclick=()=>so(!0);f(ge,"#cancel").onclick=()=>{so(
!1),ya.focus()};f(ge,"#three").onclick=()=>Os(ge,()=>hc("histo","ronin","sydney"));En(ge,async s=>{await hc(s("user")),f(
ge.previousElementSibling,".network").focus()});Bl(()=>{let s=je();for(let[e,t]of Ue)s.some(i=>i.device===e)||(t.close(),
Ue.delete(e));for(let e of s){if(!Ue.has(e.device)){let t=new io(e,am,uc);Ue.set(e.device,t),ge.before(t.element)}Ue.get(
e.device).followSwitch()}uc(),so(!1)});Vl((s,e)=>Ue.get(s)?.show(e));document.addEventListener("visibilitychange",()=>Ue.
forEach(s=>s.changed()));addEventListener("unhandledrejection",s=>{s.reason instanceof x&&s.reason.reason==="CLOSED"&&s.
preventDefault()});
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
